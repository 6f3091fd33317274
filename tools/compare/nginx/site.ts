/** Finds the parts of a configuration that concern an upstream. */
import { expand, type ConfigFiles } from './config-files.js';
import { ConfigProblem, flatten, named, nameOf, type Directive } from './syntax.js';

export interface Site {
  /** The directives outside of the `http` block. */
  readonly main: readonly Directive[];
  readonly http: readonly Directive[];
  /** True if the files have no `server` block, so that we have added one. */
  readonly isPiece: boolean;
  /** True if the files have an `http` block, so that nginx's defaults hold for what they lack. */
  readonly isWhole: boolean;
}

/** A directive such as `proxy_pass` that can lead to the upstream. */
export interface Pass {
  readonly directive: Directive;
  /** The `location` or `if` that contains it. */
  readonly parent: Directive;
  readonly server: Directive;
}

/** The port at which the replay enters the site. */
export interface Entry {
  /** As `listen` has it. It is a path for a Unix socket. */
  readonly port: string;
  readonly isTls: boolean;
  readonly server: Directive;
  /** A name that leads to `server`. Undefined if it has no plain name. */
  readonly host: string | undefined;
}

export const passName = /^(?:proxy|uwsgi|scgi|fastcgi)_pass$/;
const looseInLocation = /^(?:proxy_(?!.*_hash_|.*_path$)|add_header|expires|client_max_body_size|rewrite)/;

export function toSite(files: ConfigFiles): Site {
  const top = expand(files);
  const [whole] = named(top, 'http');
  // Files that were joined with `cat` have parts of the http block after its end.
  const isOfHttp = (one: Directive): boolean =>
    whole === undefined
      ? !/^(?:events|stream|mail|worker_\w+)$/.test(nameOf(one))
      : /^(?:upstream|server|map|location|proxy_\w+)$/.test(nameOf(one));
  const main = top.filter((one) => one !== whole && !isOfHttp(one));
  const http = [...(whole?.block ?? []), ...top.filter(isOfHttp)];
  const loose = named(http, 'server').find(({ block }) => block === undefined);
  if (loose !== undefined)
    throw new ConfigProblem('put the servers and their method into upstream backend { … }', loose.place);
  const isPiece = named(http, 'server').length === 0;
  return { main, http: isPiece ? withServer(http) : http, isPiece, isWhole: whole !== undefined };
}

/** Puts a piece's locations into a server. Without a location, its loose lines are the location `/`. */
function withServer(http: readonly Directive[]): Directive[] {
  const locations = named(http, 'location');
  const headers = named(http, 'proxy_set_header');
  // In a location, this line alone would cancel the headers that the location inherits.
  const lone = headers.length === 1 && headers[0]?.words[1] === 'Connection' ? headers[0] : undefined;
  const loose = http.filter((one) => looseInLocation.test(nameOf(one)) && one !== lone);
  const moved = locations.length > 0 ? locations : loose;
  const block = locations.length > 0 ? locations : [{ words: ['location', '/'], block: loose }];
  return [...http.filter((one) => !moved.includes(one)), { words: ['server'], block }];
}

/** Splits the argument of a pass. A `host` with a `$` is known only at run time. */
export function targetOf({ words: [, target = ''] }: Directive): { scheme: string; host: string } {
  const [, scheme = '', host = ''] = /^(?:([^/]*):\/\/)?([^/?$]+|[^/]*)/.exec(target) ?? [];
  return { scheme: scheme.toLowerCase(), host: host.toLowerCase() };
}

export function findUpstream({ http }: Site, name: string): Directive | undefined {
  return named(http, 'upstream').find(({ words }) => words[1]?.toLowerCase() === name.toLowerCase());
}

export function findPasses({ http }: Site, upstreamName: string): Pass[] {
  const name = upstreamName.toLowerCase();
  const assignments = flatten(http).filter((one) => /^(?:set|map|geo|split_clients)$/.test(nameOf(one)));
  const isAssigned = flatten(assignments).some(
    ({ words }) => targetOf({ words: ['', words.at(-1) ?? ''] }).host === name,
  );
  const leadsThere = (one: Directive): boolean =>
    passName.test(nameOf(one)) &&
    (targetOf(one).host === name || (isAssigned && targetOf(one).host.startsWith('$')));
  return named(http, 'server').flatMap((server) =>
    flatten(server.block).flatMap((parent) =>
      (parent.block ?? []).filter(leadsThere).map((directive) => ({ directive, parent, server })),
    ),
  );
}

export function listensOf(server: Directive): { port: string; flags: readonly string[] }[] {
  const listens = named(server.block, 'listen').map(({ words: [, address = '', ...flags] }) => ({
    port: address.startsWith('unix:') ? address : (/(?:^|:)(\d+)$/.exec(address)?.[1] ?? '80'),
    flags,
  }));
  return listens.length === 0 ? [{ port: '80', flags: [] }] : listens;
}

/**
 * Prefers the port and the name of `host`, then HTTPS, and then the server with the most ways to the upstream.
 *
 * @param host the user's Host header
 */
export function findEntry(site: Site, passes: readonly Pass[], host = ''): Entry | undefined {
  const [wantedName, wantedPort] = host.toLowerCase().split(':');
  const tlsPorts = named(site.http, 'server').flatMap((server) => {
    const isOn = named(server.block, 'ssl').some(({ words }) => words[1] === 'on');
    return listensOf(server).flatMap(({ port, flags }) => (isOn || flags.includes('ssl') ? port : []));
  });
  const entries = [...Map.groupBy(passes, ({ server }) => server)].flatMap(([server, { length }]) => {
    const names = named(server.block, 'server_name').flatMap(({ words }) => words.slice(1));
    const plain = names
      .map((name) => name.replace(/^\*\./, 'www.').replace(/^\./, ''))
      .find((name) => /^[a-z\d][\w.-]*$/i.test(name));
    return listensOf(server).map(({ port }) => {
      const isTls = tlsPorts.includes(port);
      const ranks = [names.includes(wantedName ?? ''), port === wantedPort, isTls];
      const rank = ranks.reduce((sum, isMet) => 2 * sum + Number(isMet), 0) + length / (passes.length + 1);
      return { port, isTls, server, host: plain, rank };
    });
  });
  return entries.sort((one, other) => other.rank - one.rank)[0];
}

/** Returns the text of each `log_format` by its name. The formats that an `access_log` uses come first. */
export function findLogFormats({ http }: Site): { name: string; text: string }[] {
  const used = named(flatten(http), 'access_log').map(({ words }) => words[2]);
  return named(http, 'log_format')
    .map(({ words: [, name = '', ...parts] }) => ({
      name,
      text: parts.join('').replace(/^escape=(?:default|json|none)/, ''),
    }))
    .sort((one, other) => Number(used.includes(other.name)) - Number(used.includes(one.name)));
}
