/** Turns the options of `balance compare` into the plan of a comparison on the user's servers. */
import { shellWord } from '#bootstrap/shared/shell-word.mjs';
import { Failure } from '#client/failure.js';
import {
  canDerive,
  mainLocationOf,
  ownStrategies,
  type Candidate,
  type OwnStrategy,
} from '#compare/nginx/candidate.js';
import { confineCandidate, needsClients, workersOf } from '#compare/nginx/harness.js';
import { readUserConfig, toCandidates, type UserConfig } from '#compare/nginx/read-candidates.js';
import { findLogFormats } from '#compare/nginx/site.js';
import { nameOf } from '#compare/nginx/syntax.js';
import { findNginxVersion } from '#compare/nginx/temporary-nginx.js';
import type { OwnOptions } from '#compare/own-comparison.js';
import type { FigureName } from '#compare/rule/figures.js';
import { defaultBudgetMs } from '#compare/rule/race.js';
import { splitList } from '#input/half-width.js';
import { parseHttpUrl } from '#input/http-url.js';
import { findName, plainName } from '#input/names.js';
import type { Arrivals, RequestCounts } from '#load/load-plan.js';
import { toRequestTarget } from '#load/load-target.js';
import { parseHeaders, toHeaderLines } from '#load/request-headers.js';
import type { ParsedRequest } from '#load/requests/parse-request.js';
import { describeRequests, readRequests } from '#load/requests/read-requests.js';
import { maskPath } from '#load/requests/request-kinds.js';
import { maskSecrets } from './mask-secrets.js';
import { requireRequestsFile, type RequestsOptions } from './requests-options.js';

export interface OwnServersOptions extends RequestsOptions {
  readonly backend?: readonly string[];
  readonly upstream?: string;
  readonly get?: readonly string[];
  readonly speed?: number;
  readonly insecure?: true;
  readonly candidate?: readonly string[];
  /** As typed. */
  readonly strategies?: string | undefined;
  readonly by?: FigureName;
  readonly header?: readonly string[];
  readonly weights?: readonly number[];
  readonly timeout?: number;
  readonly duration?: number;
  readonly warmUp?: number;
  readonly rate?: number | undefined;
  readonly rounds?: number;
  readonly seconds?: number;
  readonly seed: number;
  readonly arrivals?: Arrivals;
  readonly iOwnThisTarget?: true;
}

export interface OwnPlan extends OwnOptions {
  /** Sentences about the user's files. */
  readonly inputs: readonly string[];
  readonly requestCounts: RequestCounts | undefined;
}

export const defaultTimeoutMs = 5_000;
/** A name or an address with an optional port. It enters nginx's configuration. */
const validHost = /^([\w.-]+|\[[\da-f:.]+\])(:\d{1,5})?$/i;

export async function planOwnServers(options: OwnServersOptions): Promise<OwnPlan> {
  const { weights, arrivals, rate, speed, rounds, seconds, seed, duration, warmUp } = options;
  const backends = (options.backend ?? []).map(readUrl);
  const headers = toHeaderLines(parseHeaders(options.header ?? [], 'all'), undefined, 'all');
  const host = headers.find((line) => /^host:/i.test(line))?.slice('host: '.length);
  if (host !== undefined && !validHost.test(host))
    throw new Failure('The header Host must be a name with an optional port.');
  const configs = (options.candidate ?? []).map(readUserConfig);
  const names = [...ownStrategies, ...configs.map(({ name }) => name)];
  if (new Set(names).size < names.length)
    throw new Failure('Each --candidate needs a file name that no other candidate has.');
  const file = await readFile(options, configs);
  const sent = [...headers, ...(file?.requests ?? []).flatMap((request) => request.headers ?? [])];
  const { servers, own, base, remarks } = await toCandidates(configs, {
    backends,
    host,
    upstream: options.upstream,
    needsUnderscores: sent.some((line) => /^[^:]*_/.test(line)),
    ownsTargets: options.iOwnThisTarget === true,
    isInsecure: options.insecure === true,
  });
  if (weights !== undefined && weights.length !== servers.length)
    throw new Failure(
      `--weights needs one number for each of the ${servers.length} servers, in their order.`,
    );
  const usualHost =
    host ?? base.entry.host ?? backends[0]?.host ?? servers[0]?.name.replace(/^unix:.*/, 'localhost');
  const hasClients = own.some(needsClients);
  const requests = (file?.requests ?? typedRequests(options.get, base)).map((request) => {
    const { host: loggedHost = usualHost, client } = request.logged ?? {};
    const defaults = [
      `Host: ${base.site.isPiece ? usualHost : loggedHost}`,
      ...(hasClients && client ? [`X-Forwarded-For: ${client}`] : []),
    ];
    // Of the lines with one name, only the lines of the first list count.
    const lists = [headers, request.headers ?? [], defaults];
    const nameOfLine = (line: string): string => line.slice(0, line.indexOf(':')).toLowerCase();
    const lines = lists.reduce((all, more) => [
      ...all,
      ...more.filter((line) => !all.map(nameOfLine).includes(nameOfLine(line))),
    ]);
    return { ...request, headers: lines };
  });
  const nginxVersion = findNginxVersion();
  return {
    ...{ servers, own, base, requests, nginxVersion, weights, arrivals, rate, speed, rounds, seconds, seed },
    isTyped: file === undefined,
    requestCounts: file?.counts,
    strategies: readStrategies(options.strategies, own.length, (name) => canDerive(name, base, nginxVersion)),
    by: options.by ?? 'errors',
    timeoutMs: options.timeout ?? defaultTimeoutMs,
    budgetMs: duration === undefined ? defaultBudgetMs : 1_000 * duration,
    warmUpMs: warmUp === undefined ? undefined : 1_000 * warmUp,
    inputs: [
      ...own.flatMap((one) => describeSite(one, usualHost)),
      ...remarks,
      ...(file ? [describeRequests(file.counts)] : []),
    ],
  };
}

async function readFile(
  options: OwnServersOptions,
  configs: readonly UserConfig[],
): Promise<Awaited<ReturnType<typeof readRequests>> | undefined> {
  const { requests: file, speed, seed, logFormat, only, skip } = options;
  requireRequestsFile(options);
  if (speed !== undefined && file === undefined) throw new Failure('--speed needs --requests.');
  if (file === undefined) return undefined;
  return readRequests(file, {
    ...{ seed, logFormat, only, skip },
    allowWrites: options.allowWrites === true,
    knownFormats: configs.flatMap(({ site }) => findLogFormats(site)),
    needsUpstream: true,
    keepsOrder: speed !== undefined,
  });
}

function typedRequests(paths: readonly string[] | undefined, base: Candidate): ParsedRequest[] {
  const prefix = mainLocationOf(base)?.words.find((word) => /^\/[\w./-]*$/.test(word)) ?? '/';
  return (paths ?? [prefix]).map((path) => ({ method: 'GET', path: toRequestTarget(path) }));
}

/** Names where the replay enters a user's configuration, and each directive that the measurement leaves out. */
function describeSite(candidate: Candidate, host = ''): string[] {
  const { name, site, entry, upstreamName } = candidate;
  const { influential, incidental } = confineCandidate(candidate).dropped;
  const process = site.main.map(nameOf).filter((one) => !/^(?:events|worker_processes)$/.test(one));
  const listed = (names: Iterable<string>): string => [...new Set(names)].join(', ').replace(/\p{C}/gu, '?');
  const way = site.isPiece
    ? ''
    : `, entered as ${entry.isTls ? 'https' : 'http'}://${host.replace(/:\d+$/, '')}:${entry.port}`;
  const rest = listed([...process, ...incidental].filter((one) => !/^(?:listen|log_format)$/.test(one)));
  return [
    `${name}: upstream ${upstreamName}${way}, with worker_processes ${workersOf(candidate)}.`,
    influential.size > 0 &&
      `Not in force, although they may change what the servers get: ${listed(influential)}.`,
    rest !== '' && `Not needed for the comparison: ${rest}.`,
  ].filter((sentence) => sentence !== false);
}

function readUrl(text: string): URL {
  const url = parseHttpUrl(text);
  if (url === undefined || !validHost.test(url.host))
    throw new Failure('--backend needs the address of a server, as in http://127.0.0.1:3001.');
  if (url.username !== '' || url.password !== '')
    throw new Failure(
      `The address of ${url.host} contains a log-in. Send it with --header 'Authorization: …' instead.`,
    );
  if (url.pathname !== '/' || url.search !== '')
    throw new Failure(`--backend names only the server, ${url.origin}. Name the path with --get.`);
  return url;
}

/** Without a candidate of the user, round-robin is the baseline if it takes part, and otherwise the first of the list. */
function readStrategies(
  text: string | undefined,
  ownCount: number,
  isPossible: (name: OwnStrategy) => boolean,
): OwnStrategy[] | undefined {
  if (text === undefined) return undefined;
  if (plainName(text) === 'all') return ownStrategies.filter(isPossible);
  const names = splitList(text).map((typed) => {
    const name = findName(typed, ownStrategies);
    if (name === undefined)
      throw new Failure(
        `On your own servers, --strategies takes all, or a list of ${ownStrategies.join(', ')}.`,
      );
    if (!isPossible(name))
      throw new Failure(`${name} needs a newer nginx, or does not work with this upstream.`);
    return name;
  });
  const hasDefault = names.includes('round-robin') || ownCount + new Set(names).size < 2;
  return [...new Set([...(hasDefault ? (['round-robin'] as const) : []), ...names])];
}

/** Returns the command for a report. Any header and any query can be a credential. */
export function describeCommand(
  args: readonly string[],
  { header = [], get = [] }: OwnServersOptions,
): string {
  const words = args.map((word) => {
    const [, option = '', value = word] = /^(--[\w-]+=)(.*)$/s.exec(word) ?? [];
    if (header.includes(value))
      return option + (/^\s*host\s*:/i.test(value) ? value : value.replace(/:.*/s, ': ***'));
    return get.includes(value)
      ? option + maskPath(toRequestTarget(value), true) + (value.includes('?') ? '?***' : '')
      : word;
  });
  return ['npx', 'tristate', ...maskSecrets(words)].map(shellWord).join(' ');
}
