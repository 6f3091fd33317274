/** Makes candidates of a user's files: selects the upstream, checks its servers, and adds what a piece lacks. */
import { once } from 'node:events';
import { lookup } from 'node:dns/promises';
import { connect, isIP } from 'node:net';
import { basename, isAbsolute, relative } from 'node:path';
import { Failure } from '#client/failure.js';
import { reachTarget, requireTarget } from '#load/load-target.js';
import { confineUpstream } from './allow-list.js';
import { toCandidate, type Candidate, type OwnServer } from './candidate.js';
import { readConfigFiles, type ConfigFiles } from './config-files.js';
import { findPasses, findUpstream, passName, targetOf, toSite, type Site } from './site.js';
import { ConfigProblem, flatten, named, nameOf, type Directive } from './syntax.js';

export interface UserConfig {
  readonly name: string;
  readonly files: ConfigFiles;
  readonly site: Site;
}

export interface CandidateOptions {
  /** If there are any, only these servers get requests. */
  readonly backends: readonly URL[];
  readonly upstream?: string | undefined;
  readonly host?: string | undefined;
  /** By default, nginx drops a header such as `api_key`. */
  readonly needsUnderscores?: boolean;
  readonly ownsTargets?: boolean;
  readonly isInsecure?: boolean;
}

export interface Candidates {
  readonly servers: readonly OwnServer[];
  readonly own: readonly Candidate[];
  /** The first of `own`, or else nginx's default with connections that stay open. */
  readonly base: Candidate;
  readonly remarks: readonly string[];
}

const maxServers = 16;

export function describePlace(place: ConfigProblem['place']): string {
  if (place === undefined || !isAbsolute(place.file)) return '';
  const near = relative('.', place.file);
  return `${near.startsWith('../') ? place.file : near}, line ${place.line}`;
}

/** Turns a mistake in a configuration into a message for the user, and returns any other error as it is. */
export function toFailure(error: unknown): unknown {
  if (!(error instanceof ConfigProblem)) return error;
  const [place, text] = [describePlace(error.place), error.message.replace(/\p{C}/gu, '?')];
  return new Failure(
    place === '' ? `${text.replace(/^./, (first) => first.toUpperCase())}.` : `${place}: ${text}.`,
  );
}

export function readUserConfig(file: string): UserConfig {
  const files = readConfigFiles(file);
  const name = basename(file).replace(/\p{C}/gu, '?');
  const site = toSite(files);
  if (!flatten(site.http).some((one) => /^(?:upstream$|(?:proxy|uwsgi|scgi|fastcgi)_)/.test(nameOf(one))))
    throw new ConfigProblem(
      `there is neither an upstream block nor a proxy_ directive in the http part of ${name}. Give the output of \`nginx -T\``,
    );
  return { name, files, site };
}

/** No server gets a connection before the user's permission was checked for all of them. */
export async function toCandidates(
  configs: readonly UserConfig[],
  options: CandidateOptions,
): Promise<Candidates> {
  const { backends, host } = options;
  const nothing: ConfigFiles = { roots: [], texts: new Map(), includes: new Map(), remarks: [] };
  const given =
    configs.length > 0 ? configs : [{ name: 'round-robin', files: nothing, site: toSite(nothing) }];
  const chosen = given.map((config) => ({ ...config, upstreamName: chooseUpstream(config, options) }));
  const scheme = findScheme(chosen, backends);
  const lines = chosen.flatMap(({ site, upstreamName }) => serverLinesOf(findUpstream(site, upstreamName)));
  const typedOf = (some: readonly Directive[]): string[] => [
    ...new Set(some.map(({ words }) => words[1] ?? '')),
  ];
  const [all, up] = [typedOf(lines), typedOf(lines.filter(({ words }) => !words.includes('down')))];
  const isDown = (name: string): boolean =>
    all.map(keyOf).includes(keyOf(name)) && !up.map(keyOf).includes(keyOf(name));
  const listed = backends.length > 0 ? backends.map(authorityOf).filter((name) => !isDown(name)) : up;
  const names =
    backends.length > 0 ? listed : [...new Map(listed.map((name) => [keyOf(name), name])).values()];
  if (names.length < 2 || names.length > maxServers)
    throw new Failure(
      `Name 2 to ${maxServers} servers, each with a --backend of its own, or in the upstream of a --candidate.`,
    );
  const reached = await reachServers(names, scheme, options);
  const match = (typed: string): OwnServer | undefined =>
    reached.find(({ name, address }) => [keyOf(name), address].includes(keyOf(typed)));
  // A team's upstream names its production servers, and --backend as many servers for the test.
  const standsIn = up.length === reached.length && !up.some(match);
  const addresses = new Map(reached.map(({ address }) => [address, address]));
  for (const [index, typed] of up.entries()) {
    const server = standsIn ? reached[index] : match(typed);
    if (server === undefined)
      throw new ConfigProblem(
        `the server ${typed} is not among those of --backend. Leave --backend out, or give one for each server`,
        lines.find(({ words }) => words[1] === typed)?.place,
      );
    addresses.set(typed, server.address);
  }
  const candidates = chosen.map((config) =>
    toCandidate({ ...config, files: complete(config, reached, scheme, options), scheme, addresses, host }),
  );
  const [base] = candidates as [Candidate];
  const backups = serverLinesOf(base.upstream).filter(({ words }) => words.includes('backup'));
  const isBackup = (address: string): boolean =>
    typedOf(backups).some((typed) => addresses.get(typed) === address);
  const standIns = up.map((typed, index) => `${reached[index]?.name} for ${typed}`).join(', ');
  return {
    servers: reached.map((server) => ({ ...server, isBackup: isBackup(server.address) })),
    own: configs.length > 0 ? candidates : [],
    base,
    remarks: [
      ...configs.flatMap(({ files }) => files.remarks),
      ...(standsIn ? [`Standing in: ${standIns}.`] : []),
    ],
  };
}

function serverLinesOf(upstream: Directive | undefined): Directive[] {
  if (upstream !== undefined) confineUpstream(upstream, () => undefined);
  return named(upstream?.block, 'server');
}

const authorityOf = ({ hostname, port, protocol }: URL): string =>
  `${hostname}:${port || (protocol === 'https:' ? 443 : 80)}`;
const withPort = (name: string): string => (/^unix:|:\d+$/.test(name) ? name : `${name}:80`);
const keyOf = (name: string): string =>
  name.startsWith('unix:') ? name : withPort(name.toLowerCase()).replace(/^localhost:/, '127.0.0.1:');

function chooseUpstream(
  { name: file, site }: UserConfig,
  { upstream: wanted, backends }: CandidateOptions,
): string {
  const upstreams = named(site.http, 'upstream');
  const passed = flatten(site.http)
    .filter((one) => passName.test(nameOf(one)))
    .map((one) => targetOf(one).host);
  if (upstreams.length === 0 && backends.length === 0)
    throw new ConfigProblem(
      `there is no upstream block in ${file}. Give the output of \`nginx -T\`, or name the servers with --backend`,
    );
  const serversOf = (name: string): string[] =>
    named(findUpstream(site, name)?.block, 'server').map(({ words }) => keyOf(words[1] ?? ''));
  const defined = upstreams.map(({ words }) => words[1] ?? '');
  const undeclared =
    passed.length === 0 ? [wanted ?? 'backend'] : passed.filter((host) => /^[a-z][\w-]*$/.test(host));
  const all = [...new Set(defined.length > 0 ? defined : undeclared)];
  const preferences = [
    (name: string) => backends.some((url) => serversOf(name).includes(keyOf(authorityOf(url)))),
    (name: string) => findPasses(site, name).length > 0,
    (name: string) => serversOf(name).length > 1,
  ];
  const [name, second] =
    wanted === undefined
      ? preferences.reduce((left, isMet) => (left.some(isMet) ? left.filter(isMet) : left), all)
      : all.filter((one) => one.toLowerCase() === wanted.toLowerCase());
  if (all.length === 0)
    throw new ConfigProblem(
      `the locations of ${file} pass to single addresses. Put your servers into an upstream block`,
    );
  if (name === undefined || second !== undefined)
    throw new Failure(`Choose an upstream of ${file} with --upstream: ${all.join(', ')}.`);
  // nginx would take a pass to a name with a colon as an address.
  if (!/^\w[\w.-]*$/.test(name))
    throw new ConfigProblem(
      'write the upstream as in upstream backend { … }',
      findUpstream(site, name)?.place,
    );
  return name;
}

function findScheme(
  configs: readonly (UserConfig & { upstreamName: string })[],
  backends: readonly URL[],
): string {
  const passes = configs.flatMap(({ site, upstreamName }) => findPasses(site, upstreamName).slice(0, 1));
  const schemes = new Set([
    ...backends.map(({ protocol }) => protocol.slice(0, -1)),
    ...passes.map(({ directive }) => targetOf(directive).scheme).filter((scheme) => /^https?$/.test(scheme)),
  ]);
  if (schemes.size > 1)
    throw new Failure(
      'An upstream uses either http:// or https://, for all its servers and in its proxy_pass.',
    );
  return [...schemes][0] ?? 'http';
}

async function reachServers(
  names: readonly string[],
  scheme: string,
  options: CandidateOptions,
): Promise<OwnServer[]> {
  const { backends, ownsTargets = false, isInsecure = false } = options;
  const targets = names.map((name) => {
    if (name.startsWith('unix:')) return name;
    if (!/^(?:[\w.-]+|\[[\da-f:.]+\])(?::\d+)?$/i.test(name))
      throw new ConfigProblem(
        `the server ${name} is neither an address nor a name. Name the servers with --backend`,
      );
    return requireTarget(`${scheme}://${withPort(name)}`, ownsTargets);
  });
  const option = backends.length > 0 ? '--backend' : 'its line in the upstream';
  const servers = await Promise.all(
    targets.map(async (target) => {
      if (typeof target === 'string') return reachSocket(target);
      const { host, port } = await reachTarget(target, { option, isInsecure });
      const ip = isIP(host) === 0 ? (await lookup(host)).address : host;
      return {
        name: `${target.url.hostname}:${port}`,
        address: `${isIP(ip) === 6 ? `[${ip}]` : ip}:${port}`,
      };
    }),
  );
  if (new Set(servers.map(({ address }) => address)).size < servers.length)
    throw new Failure('Two of the servers have the same address and port.');
  return servers;
}

async function reachSocket(name: string): Promise<OwnServer> {
  const socket = connect({ path: name.slice('unix:'.length) });
  try {
    await once(socket, 'connect');
    return { name, address: name };
  } catch (cause) {
    const { code } = cause as NodeJS.ErrnoException;
    throw new Failure(
      `Cannot reach ${name} (${code}). Check that the server runs, and that you may use its socket.`,
    );
  } finally {
    socket.destroy();
  }
}

/** Adds the upstream and the location, if the user's files lack them. */
function complete(
  { files, site, upstreamName }: UserConfig & { upstreamName: string },
  servers: readonly OwnServer[],
  scheme: string,
  { host = servers[0]?.name ?? '', needsUnderscores }: CandidateOptions,
): ConfigFiles {
  const present = flatten(site.http).map(nameOf);
  const tls = ['proxy_ssl_server_name on;', `proxy_ssl_name ${host.replace(/:\d+$/, '')};`];
  const location = [
    `proxy_pass ${scheme}://${upstreamName};`,
    'proxy_http_version 1.1;',
    ...(scheme === 'https' ? tls : []),
  ];
  const settings = [
    ...(site.isPiece && needsUnderscores ? ['underscores_in_headers on;'] : []),
    ...(present.some((name) => passName.test(name)) ? [] : location),
  ].filter((line) => !present.includes(line.split(' ')[0] ?? ''));
  const upstream = `upstream ${upstreamName} {\n${servers.map(({ address }) => `server ${address};\n`).join('')}keepalive 256;\n}`;
  const text = [...settings, ...(findUpstream(site, upstreamName) === undefined ? [upstream] : []), ''].join(
    '\n',
  );
  return { ...files, roots: [...files.roots, 'added'], texts: new Map([...files.texts, ['added', text]]) };
}
