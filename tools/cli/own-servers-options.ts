/** Turns the options of `balance compare --backend` into the plan of a comparison. */
import { lookup } from 'node:dns/promises';
import { isIP } from 'node:net';

import { shellWord } from '#bootstrap/shared/shell-word.mjs';
import { Failure } from '#client/failure.js';
import {
  canDerive,
  newDefaultCandidate,
  ownStrategies,
  type Candidate,
  type OwnServer,
  type OwnStrategy,
} from '#compare/nginx/candidate.js';
import { readCandidate } from '#compare/nginx/read-candidate.js';
import { findNginxVersion } from '#compare/nginx/temporary-nginx.js';
import type { OwnOptions } from '#compare/own-comparison.js';
import type { FigureName } from '#compare/rule/figures.js';
import { defaultBudgetMs } from '#compare/rule/race.js';
import { splitList } from '#input/half-width.js';
import { parseHttpUrl } from '#input/http-url.js';
import { findName, plainName } from '#input/names.js';
import type { Arrivals, RequestCounts, RequestKind } from '#load/load-plan.js';
import { reachTarget, requireTarget, toRequestTarget } from '#load/load-target.js';
import { parseHeaders, toHeaderLines } from '#load/request-headers.js';
import { describeRequests, readRequests } from '#load/requests/read-requests.js';
import { maskPath, toKinds } from '#load/requests/request-kinds.js';
import { maskSecrets } from './mask-secrets.js';

export interface OwnServersOptions {
  readonly backend: readonly string[];
  readonly get?: readonly string[];
  readonly requests?: string;
  readonly allowWrites?: true;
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

const maxServers = 16;
export const defaultTimeoutMs = 5_000;
/** A name or an address with an optional port. It enters nginx's configuration. */
const validHost = /^([\w.-]+|\[[\da-f:.]+\])(:\d{1,5})?$/i;

export async function planOwnServers(options: OwnServersOptions): Promise<OwnPlan> {
  const { backend, weights, arrivals, rate, rounds, seconds, seed, duration, warmUp } = options;
  const urls = backend.map(readUrl);
  const [first] = urls;
  if (first === undefined || urls.length < 2 || urls.length > maxServers)
    throw new Failure(`Name 2 to ${maxServers} servers, each with a --backend of its own.`);
  if (urls.some(({ protocol }) => protocol !== first.protocol))
    throw new Failure('An upstream of nginx uses either http:// or https:// for all its servers.');
  if (weights !== undefined && weights.length !== urls.length)
    throw new Failure(`--weights needs one number for each of the ${urls.length} servers, in their order.`);
  const headers = toHeaderLines(parseHeaders(options.header ?? [], 'all'), undefined, 'all');
  const host = headers.find((line) => /^host:/i.test(line))?.slice('host: '.length) ?? first.host;
  if (!validHost.test(host)) throw new Failure('The header Host must be a name with an optional port.');
  // No server gets a connection before the user's permission was checked for all of them.
  const targets = urls.map((url) => requireTarget(url.origin, options.iOwnThisTarget === true));
  const servers = await Promise.all(targets.map(reachServer));
  if (new Set(servers.map(({ address }) => address)).size < servers.length)
    throw new Failure('Two of the servers have the same address and port.');
  const usual = newDefaultCandidate(
    servers,
    first.protocol === 'https:' ? host.replace(/:\d+$/, '') : undefined,
  );
  const files = (options.candidate ?? []).map((file) => readCandidate(file, servers, usual));
  const [base = usual] = files.map(({ candidate }) => candidate);
  const { kinds, requestCounts } = await readKinds(options, headers, host, base.path);
  const adapt = (candidate: Candidate): Candidate => allowUnderscores(candidate, kinds);
  const own = requireComparable(files.map(({ candidate }) => adapt(candidate)));
  const nginxVersion = findNginxVersion();
  const inputs = files.flatMap(({ candidate, ignored }) =>
    ignored.length === 0 ? [] : `Not measured from ${candidate.name}: ${ignored.join(', ')}.`,
  );
  return {
    ...{ servers, own, kinds, nginxVersion, weights, arrivals, rate, rounds, seconds, seed, requestCounts },
    base: adapt(base),
    strategies: readStrategies(options.strategies, own.length, (name) => canDerive(name, base, nginxVersion)),
    by: options.by ?? 'errors',
    timeoutMs: options.timeout ?? defaultTimeoutMs,
    budgetMs: duration === undefined ? defaultBudgetMs : 1_000 * duration,
    warmUpMs: warmUp === undefined ? undefined : 1_000 * warmUp,
    inputs: [...(requestCounts === undefined ? [] : [describeRequests(requestCounts)]), ...inputs],
  };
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

async function reachServer(target: ReturnType<typeof requireTarget>): Promise<OwnServer> {
  // By default, nginx verifies no certificate of its servers.
  const { host, port } = await reachTarget(target, { option: '--backend', isInsecure: true });
  const ip = isIP(host) === 0 ? (await lookup(host)).address : host;
  return { name: `${target.url.hostname}:${port}`, address: `${isIP(ip) === 6 ? `[${ip}]` : ip}:${port}` };
}

async function readKinds(
  { requests: file, get, allowWrites, seed }: OwnServersOptions,
  headers: readonly string[],
  host: string,
  prefix: string,
): Promise<Pick<OwnPlan, 'kinds' | 'requestCounts'>> {
  if (allowWrites && file === undefined) throw new Failure('--allow-writes needs --requests.');
  const typed = (get ?? [prefix]).map((path) => ({
    method: 'GET',
    path: toRequestTarget(path),
    headers: [],
  }));
  if (typed.some(({ path }) => !path.startsWith(prefix)))
    throw new Failure(`The paths of --get must begin with ${prefix}, the location of the candidate.`);
  const { requests, counts } =
    file === undefined
      ? { requests: typed, counts: undefined }
      : await readRequests(file, { allowWrites: allowWrites === true, seed, prefix });
  const withHost = requests.map((request) => {
    const own = request.headers ?? [];
    return own.some((line) => /^host:/i.test(line))
      ? request
      : { ...request, headers: [`Host: ${host}`, ...own] };
  });
  return { kinds: toKinds(withHost, headers, file === undefined), requestCounts: counts };
}

/** By default, nginx drops a header such as `api_key`. The setting belongs to the candidate, so that it is printed. */
function allowUnderscores(candidate: Candidate, kinds: readonly RequestKind[]): Candidate {
  const hasUnderscore = ({ headers = [] }: Pick<RequestKind, 'headers'>): boolean =>
    headers.some((line) => /^[^:]*_/.test(line));
  if (!kinds.some((kind) => hasUnderscore(kind) || kind.recorded?.some(hasUnderscore))) return candidate;
  return { ...candidate, http: [{ words: ['underscores_in_headers', 'on'] }, ...candidate.http] };
}

function requireComparable(own: Candidate[]): Candidate[] {
  const names = [...ownStrategies, ...own.map(({ name }) => name)];
  if (new Set(names).size < names.length)
    throw new Failure('Each --candidate needs a file name that no other candidate has.');
  if (own.some(({ path }) => path !== own[0]?.path))
    throw new Failure('The candidates must have the same location.');
  return own;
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
      throw new Failure(`With --backend, --strategies takes all, or a list of ${ownStrategies.join(', ')}.`);
    if (!isPossible(name))
      throw new Failure(`${name} needs a newer nginx, or does not work with a backup server.`);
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
