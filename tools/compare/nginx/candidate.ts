/**
 * A candidate is the text of a configuration. A built-in candidate is an edit of the baseline's text, which is then
 * read like a user's file. So the diff of the report is what was measured.
 */
import { zoneSize } from '#nginx/zone-size.js';
import { methodNames } from './allow-list.js';
import type { ConfigFiles } from './config-files.js';
import { applyEdits, insertAfter, remove, replace, type Edit } from './edits.js';
import { findEntry, findPasses, findUpstream, toSite, type Entry, type Pass, type Site } from './site.js';
import { ConfigProblem, flatten, named, nameOf, renderConfig, type Directive } from './syntax.js';

export interface OwnServer {
  /** As the user has named it, such as `localhost:3001`. */
  readonly name: string;
  /** IP address and port, or `unix:` and a path, as nginx writes them. */
  readonly address: string;
  /** True if the baseline uses it only when the other servers fail. */
  readonly isBackup?: boolean;
}

export interface CandidateSource {
  readonly name: string;
  readonly files: ConfigFiles;
  readonly upstreamName: string;
  /** `http` or `https`, of the servers. */
  readonly scheme: string;
  /** The checked address of each server that may get requests, by the word of its `server` line. */
  readonly addresses: ReadonlyMap<string, string>;
  /** The user's Host header. */
  readonly host?: string | undefined;
}

export interface Candidate extends CandidateSource {
  readonly site: Site;
  readonly upstream: Directive;
  readonly passes: readonly Pass[];
  readonly entry: Entry;
}

export function toCandidate(source: CandidateSource): Candidate {
  const site = toSite(source.files);
  const upstream = findUpstream(site, source.upstreamName);
  const passes = findPasses(site, source.upstreamName);
  const entry = findEntry(site, passes, source.host);
  if (upstream === undefined || entry === undefined)
    throw new ConfigProblem(
      `no location of ${source.name} passes requests to the upstream ${source.upstreamName}. \`nginx -T\` prints all files of a configuration`,
    );
  return { ...source, site, upstream, passes, entry };
}

interface Recipe {
  readonly method?: string;
  readonly hasWeights?: true;
  readonly retries?: true;
  readonly rejectsBackup?: true;
}

/** Of candidates that measure alike, the earlier candidate wins. */
const recipes = {
  'round-robin': {},
  retry: { retries: true },
  'least-conn-retry': { method: 'least_conn;', hasWeights: true, retries: true },
  'least-conn': { method: 'least_conn;' },
  'weighted-least-conn': { method: 'least_conn;', hasWeights: true },
  weighted: { hasWeights: true },
  'random-two': { method: 'random two least_conn;', rejectsBackup: true },
  'least-time': { method: 'least_time last_byte;' },
  'hash-uri': { method: 'hash $request_uri consistent;', rejectsBackup: true },
} as const satisfies Record<string, Recipe>;

export type OwnStrategy = keyof typeof recipes;
export const ownStrategies = Object.keys(recipes) as OwnStrategy[];

/** The first version of nginx with a word of a candidate, the latest first. The shared `zone` needs 1.9.0. */
const firstVersions: readonly (readonly [RegExp, string])[] = [
  [/^\s*least_time /m, '1.31.0'],
  [/^\s*keepalive \d+ local|^\s*proxy_http_version 2/m, '1.29.7'],
  [/^\s*sticky /m, '1.29.6'],
  [/^\s*keepalive_time /m, '1.19.10'],
  [/^\s*proxy_socket_keepalive /m, '1.15.6'],
  [/^\s*keepalive_(?:timeout|requests) /m, '1.15.3'],
  [/^\s*random\b/m, '1.15.1'],
  [/ max_conns=| http_429| non_idempotent/, '1.11.13'],
];
/** From this version on, nginx speaks HTTP/1.1 to its servers and keeps the connections open, unless told otherwise. */
export const keepaliveByDefault = '1.29.7';

export interface Tuning {
  readonly servers: readonly OwnServer[];
  readonly weights: readonly number[];
  /** The statuses after which a retrying candidate tries another server. */
  readonly retried: readonly number[];
}

/** Returns `base` with another way of balancing, and all its other settings. */
export function deriveCandidate(name: OwnStrategy, base: Candidate, tuning: Tuning): Candidate {
  const recipe: Recipe = recipes[name];
  const edits = [...editUpstream(base, recipe, tuning), ...(recipe.retries ? editRetries(base, tuning) : [])];
  return toCandidate({ ...base, name, files: applyEdits(base.files, edits) });
}

function editUpstream(
  base: Candidate,
  { method, hasWeights, retries }: Recipe,
  { servers, weights }: Tuning,
): Edit[] {
  const { upstream, addresses, files } = base;
  const lines = named(upstream.block, 'server');
  const indexOf = ({ words }: Directive): number =>
    servers.findIndex(({ address }) => address === addresses.get(words[1] ?? ''));
  const tune = ([, typed = '', ...own]: readonly string[], index: number): string => {
    const kept = own.filter(
      (word) => !(retries ? /^(?:weight|max_fails|fail_timeout)=/ : /^weight=/).test(word),
    );
    const weight = hasWeights && new Set(weights).size > 1 ? [`weight=${weights[index] ?? 1}`] : [];
    // A retried status counts as a failure, and by default a single failure takes the server out for 10 s.
    return renderConfig([
      { words: ['server', typed, ...weight, ...kept, ...(retries ? ['max_fails=0'] : [])] },
    ]).join();
  };
  const added = [
    // Without a zone, each worker of nginx would count only its own connections.
    ...(named(upstream.block, 'zone').length === 0 ? [`zone ${freeZoneName(base)} ${zoneSize};`] : []),
    ...(method === undefined ? [] : [method]),
    ...servers.flatMap(({ address }, index) =>
      lines.map(indexOf).includes(index) ? [] : tune(['server', address], index),
    ),
  ];
  return [
    ...insertAfter(files, upstream, added),
    ...(upstream.block ?? [])
      .filter((one) => methodNames.includes(nameOf(one)))
      .flatMap((one) => remove(files, one)),
    ...lines.flatMap((line) => {
      const text = tune(line.words, indexOf(line));
      return line.words.includes('down') || text === renderConfig([line]).join() ? [] : replace(line, text);
    }),
  ];
}

/** The zones of upstreams, limits and caches share their names. */
function freeZoneName({ site, upstreamName }: Candidate): string {
  const taken = flatten([...site.main, ...site.http]).flatMap(({ words }) =>
    words[0] === 'zone'
      ? words[1]
      : words.map((word) => /^(?:(?:keys_)?zone=|shared:)([^:]+)/.exec(word)?.[1]),
  );
  return taken.includes(upstreamName) ? `${upstreamName}_upstream` : upstreamName;
}

function editRetries({ passes, files }: Candidate, { retried }: Tuning): Edit[] {
  const settings = {
    proxy_next_upstream: `error timeout ${retried.map((status) => `http_${status}`).join(' ')}`,
    proxy_next_upstream_tries: '3',
  };
  return passes
    .filter(({ directive, parent }) => nameOf(directive) === 'proxy_pass' && nameOf(parent) === 'location')
    .flatMap(({ directive, parent }) =>
      Object.entries(settings).flatMap(([name, value]) => {
        const [present] = named(parent.block, name);
        const text = `${name} ${value};`;
        return present === undefined ? insertAfter(files, directive, [text]) : replace(present, text);
      }),
    );
}

/** True if this nginx accepts the strategy in place of the method of `base`. */
export function canDerive(name: OwnStrategy, { upstream, passes }: Candidate, nginxVersion: string): boolean {
  const { method = '', rejectsBackup, retries }: Recipe = recipes[name];
  const hasBackup = flatten([upstream]).some(({ words }) => words.includes('backup'));
  const isProxy = passes.some(({ directive }) => nameOf(directive) === 'proxy_pass');
  return (
    !(rejectsBackup && hasBackup) && (isProxy || !retries) && isAtLeast(nginxVersion, versionFor(method))
  );
}

/** True if the upstream has no method and no weights. */
export function isRoundRobin({ upstream }: Candidate): boolean {
  return !flatten(upstream.block).some(
    (one) => methodNames.includes(nameOf(one)) || /weight=/.test(one.words.join()),
  );
}

const isAtLeast = (version: string, other: string): boolean =>
  version.localeCompare(other, 'en', { numeric: true }) >= 0;

function versionFor(text: string): string {
  return firstVersions.find(([pattern]) => pattern.test(text))?.[1] ?? '1.9.0';
}

export interface CandidateText {
  /** For the `http` block. */
  readonly nginxConfig: string;
  /** The lines of the main location, whose head is `locationPath`. */
  readonly location: readonly string[];
  readonly locationPath: string;
  /** The first version that accepts the text, and treats it as the measured version did. */
  readonly needsNginx: string;
}

/** True for a piece whose `keepalive` needs a header that its user's configuration is expected to have. */
export function lacksConnectionHeader({ site, upstream }: Candidate): boolean {
  const headers = named(flatten(site.http), 'proxy_set_header');
  return site.isPiece && named(upstream.block, 'keepalive').length > 0 && headers.length === 0;
}

/** The location `/` if it passes to the upstream, or else the first that does. */
export function mainLocationOf({ passes, entry }: Candidate): Directive | undefined {
  const parents = passes.filter(({ server }) => server === entry.server).map(({ parent }) => parent);
  const locations = named(parents, 'location');
  return locations.find(({ words }) => words.join(' ') === 'location /') ?? locations[0];
}

export function renderCandidate(candidate: Candidate, nginxVersion: string): CandidateText {
  const { site, upstream } = candidate;
  // In the location, this line would cancel all headers that the location inherits, such as Host and X-Forwarded-For.
  const connection = [
    '# For keepalive. If your server or location has proxy_set_header lines, move this line to them.',
    'proxy_set_header Connection "";',
  ];
  const http = site.isPiece ? site.http.filter((one) => nameOf(one) !== 'server') : [upstream];
  const nginxConfig = `${[...renderConfig(http), ...(lacksConnectionHeader(candidate) ? connection : [])].join('\n')}\n`;
  const main = mainLocationOf(candidate);
  const location = renderConfig(main?.block ?? []);
  const accepting = versionFor(nginxConfig + location.join('\n'));
  const usesNewDefaults = isAtLeast(nginxVersion, keepaliveByDefault) && !statesKeepalive(candidate);
  return {
    nginxConfig,
    location,
    locationPath: renderConfig([{ words: main?.words.slice(1) ?? ['/'] }])
      .join()
      .slice(0, -1),
    needsNginx: usesNewDefaults && !isAtLeast(accepting, keepaliveByDefault) ? keepaliveByDefault : accepting,
  };
}

/** True if the configuration keeps its connections open under any version of nginx. */
function statesKeepalive(candidate: Candidate): boolean {
  const lines = renderConfig(candidate.site.http).join('\n');
  const hasHeader = lacksConnectionHeader(candidate) || /proxy_set_header Connection /i.test(lines);
  return (
    named(candidate.upstream.block, 'keepalive').length > 0 &&
    hasHeader &&
    lines.includes('proxy_http_version')
  );
}
