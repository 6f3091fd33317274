/**
 * Reads a user's piece of nginx configuration. Only the directives of an allow-list reach nginx. None of them names a
 * file or runs code, and only `server` and `proxy_pass` name an address, which are checked.
 */
import { basename } from 'node:path';
import { Failure } from '#client/failure.js';
import { withoutFence } from '#input/pasted-text.js';
import { readTextFile } from '#input/text-file.js';
import { methodNames, type Candidate, type OwnServer } from './candidate.js';
import { ConfigProblem, nameOf, parseConfig, type Directive } from './syntax.js';

const maxBytes = 256 * 1024;
const inUpstream = [
  'server',
  'zone',
  'keepalive',
  'keepalive_requests',
  'keepalive_time',
  'keepalive_timeout',
  ...methodNames,
];
const serverParameter = /^(?:(?:weight|max_fails|max_conns)=\d+|fail_timeout=\w+|backup|down)$/;
const inLocation = [
  ...['add_header', 'client_max_body_size', 'expires'],
  ...`pass http_version set_header hide_header pass_header ignore_headers redirect cookie_domain cookie_path
    connect_timeout read_timeout send_timeout socket_keepalive next_upstream next_upstream_timeout next_upstream_tries
    buffering buffers buffer_size busy_buffers_size request_buffering max_temp_file_size intercept_errors cache_bypass
    ssl_server_name ssl_name ssl_protocols ssl_ciphers ssl_session_reuse ssl_verify`
    .split(/\s+/)
    .map((name) => `proxy_${name}`),
];

export interface ReadCandidate {
  readonly candidate: Candidate;
  /** The names of the directives around the upstream and its location that the measurement leaves out. */
  readonly ignored: readonly string[];
}

/** @param usual gives the parts that the file lacks */
export function readCandidate(file: string, servers: readonly OwnServer[], usual: Candidate): ReadCandidate {
  try {
    const directives = parseConfig(withoutFence(readTextFile(file, maxBytes)));
    return toCandidate(basename(file).replace(/\p{C}/gu, '?'), directives, servers, usual);
  } catch (error) {
    if (!(error instanceof ConfigProblem)) throw error;
    throw new Failure(`${file}${error.line === undefined ? '' : `, line ${error.line}`}: ${error.message}.`);
  }
}

/** A directive with the blocks around it, the outermost first. */
interface Placed {
  readonly directive: Directive;
  readonly around: readonly (readonly Directive[])[];
}

function flatten(directives: readonly Directive[], outer: Placed['around'] = []): Placed[] {
  const around = [...outer, directives];
  return directives.flatMap((directive) => [
    { directive, around },
    ...(['http', 'server', 'location'].includes(nameOf(directive))
      ? flatten(directive.block ?? [], around)
      : []),
  ]);
}

function toCandidate(
  name: string,
  top: readonly Directive[],
  servers: readonly OwnServer[],
  usual: Candidate,
): ReadCandidate {
  const all = flatten(top);
  const named = (wanted: string): Placed[] => all.filter(({ directive }) => nameOf(directive) === wanted);
  const [upstream, second] = named('upstream').map(({ directive }) => directive);
  if (second !== undefined)
    throw new ConfigProblem('a candidate has one upstream block. Remove the others', second.line);
  const upstreamName = upstream?.words[1] ?? usual.upstreamName;
  if (upstream !== undefined && (!/^\w[\w.-]*$/.test(upstreamName) || upstream.block === undefined))
    throw new ConfigProblem(
      'write the upstream as in upstream backend { server 127.0.0.1:3001; }',
      upstream.line,
    );
  const scheme = usual.location[0]?.words[1]?.split(':')[0] ?? 'http';
  const passes = named('proxy_pass');
  for (const { directive } of passes) checkPass(directive, `${scheme}://${upstreamName}`);
  const placeOf = (block: readonly Directive[] | undefined): Directive | undefined =>
    named('location').find(({ directive }) => directive.block === block)?.directive;
  const pass = passes.find(({ around }) => placeOf(around.at(-1))?.words.at(-1) === '/') ?? passes[0];
  const around = pass?.around ?? named('upstream')[0]?.around ?? [top];
  const place = placeOf(around.at(-1));
  // Loose lines beside the upstream are meant for the location, unless they stand in a whole http block.
  const isLoose = (one: Directive): boolean => around.length === 1 && one.block === undefined;
  const own = withoutLoneConnection(inherit(around), place);
  if (upstream === undefined && own.length === 0)
    throw new ConfigProblem(
      'it has neither an upstream block nor a proxy_ directive. Name the file of your site, or put its servers into upstream backend { … }',
    );
  for (const one of place?.block ?? top.filter(isLoose)) requireAllowed(one, inLocation);
  const maps = named('map').map(({ directive }) => checkMap(directive));
  const completing =
    pass === undefined ? usual.location.filter((one) => !own.map(nameOf).includes(nameOf(one))) : [];
  const location = [...completing, ...own].map((one) =>
    one === usual.location[0] ? { words: ['proxy_pass', `${scheme}://${upstreamName}`] } : one,
  );
  const overridden = around.flat().filter((one) => inLocation.includes(nameOf(one)));
  const used = new Set([upstream, place, ...maps, ...overridden]);
  const isFrame = (one: Directive): boolean =>
    ['http', 'server'].includes(nameOf(one)) && one.block !== undefined;
  const ignored = all.filter(({ directive }) => !used.has(directive) && !isFrame(directive));
  return {
    candidate: {
      name,
      upstreamName,
      upstream: upstream?.block?.map((one) => checkUpstreamLine(one, servers)) ?? usual.upstream,
      http: [...usual.http, ...maps],
      path: pathOf(place),
      location,
    },
    ignored: [...new Set(ignored.map(({ directive }) => nameOf(directive)))],
  };
}

/** As in nginx, an inner block that has a directive replaces all directives of that name in the outer blocks. */
function inherit(around: Placed['around']): Directive[] {
  return around.reduce<Directive[]>((outer, block) => {
    const inner = block.filter((one) => inLocation.includes(nameOf(one)) && one.block === undefined);
    return [...inner, ...outer.filter((one) => !inner.map(nameOf).includes(nameOf(one)))];
  }, []);
}

/** `renderCandidate` writes this line where it cancels no other header. So a printed candidate reads back unchanged. */
function withoutLoneConnection(own: Directive[], place: Directive | undefined): Directive[] {
  const [header, ...others] = own.filter((one) => nameOf(one) === 'proxy_set_header');
  const isLone =
    others.length === 0 &&
    header?.words.slice(1).join() === 'Connection,' &&
    place?.block?.includes(header) !== true;
  return isLone ? own.filter((one) => one !== header) : own;
}

function requireAllowed(directive: Directive, allowed: readonly string[]): void {
  const name = nameOf(directive);
  if (allowed.includes(name) && directive.block === undefined) return;
  const advice =
    name === 'include'
      ? 'Paste the lines of the included file instead'
      : 'Check its spelling, or remove it. docs/reference/comparing.md lists the directives of a candidate';
  throw new ConfigProblem(`a candidate may not use "${name.slice(0, 40)}" here. ${advice}`, directive.line);
}

function checkPass({ words: [, target = '', ...more], line }: Directive, expected: string): void {
  if (more.length > 0) throw new ConfigProblem('a semicolon is missing', line);
  if (!target.startsWith(expected) || !/^(?:\/[\w./-]*)?$/.test(target.slice(expected.length)))
    throw new ConfigProblem(
      `proxy_pass may only name the candidate's upstream, as in proxy_pass ${expected}`,
      line,
    );
}

function checkUpstreamLine(directive: Directive, servers: readonly OwnServer[]): Directive {
  requireAllowed(directive, inUpstream);
  const [name, typed = '', ...parameters] = directive.words;
  if (name !== 'server') return directive;
  const written = /:\d+$/.test(typed) ? typed.toLowerCase() : `${typed.toLowerCase()}:80`;
  const server = servers.find(
    (one) =>
      [one.name, one.address].includes(written) ||
      one.address === written.replace(/^localhost:/, '127.0.0.1:'),
  );
  if (server === undefined)
    throw new ConfigProblem(
      `the server ${typed} is not among those of --backend, and a candidate may reach no other`,
      directive.line,
    );
  const unknown = parameters.find((word) => !serverParameter.test(word));
  if (unknown !== undefined)
    throw new ConfigProblem(
      `a server of a candidate cannot have "${unknown}". Check its spelling and the semicolon before it, or remove it`,
      directive.line,
    );
  return { words: ['server', server.address, ...parameters] };
}

/** A map only computes a variable, unless it includes a file. */
function checkMap(map: Directive): Directive {
  const stray = map.block?.find((entry) => nameOf(entry) === 'include' || entry.block !== undefined);
  if (stray !== undefined) requireAllowed(stray, []);
  return map;
}

function pathOf(place: Directive | undefined): string {
  const words = place?.words.slice(1).filter((word) => word !== '^~') ?? ['/'];
  if (words.length === 1 && /^\/[\w./-]*$/.test(words[0] ?? '')) return words[0] ?? '/';
  throw new ConfigProblem(
    'the location of a candidate must be a plain prefix, such as / or /api/',
    place?.line,
  );
}
