/**
 * Confines a user's `http` block. Only the directives of an allow-list reach nginx. None of them names a file or runs
 * code, and only the passes name an address, which must be the selected upstream. Any other directive is left out.
 */
import { listensOf, passName, targetOf, type Entry } from './site.js';
import { ConfigProblem, flatten, named, nameOf, parseConfig, type Directive } from './syntax.js';

/** Begins the names of our variables, so that a configuration cannot set them. */
export const ownPrefix = 'tristate__';
/** An upstream without a server that is up. It takes the requests whose `proxy_pass` computes another address. */
export const elsewhere = `${ownPrefix}elsewhere`;
/** The replay enters by plain HTTP at another port, so these variables get the values of the site's own port. */
export const entryVariables = ['scheme', 'https', 'server_port', 'ssl_protocol'] as const;

const anyOf = (patterns: string): RegExp => new RegExp(`^(?:${patterns.trim().split(/\s+/).join('|')})$`);
const gateway = '(?:proxy|uwsgi|scgi|fastcgi)';

const allowed = anyOf(`
  server_name return rewrite set break try_files error_page recursive_error_pages internal merge_slashes
  client_max_body_size client_body_buffer_size client_header_buffer_size large_client_header_buffers
  underscores_in_headers ignore_invalid_headers
  ${gateway}_(?:connect|read|send)_timeout ${gateway}_next_upstream(?:_timeout|_tries)?
  ${gateway}_(?:buffering|buffers|buffer_size|busy_buffers_size|request_buffering|max_temp_file_size|temp_file_write_size)
  ${gateway}_(?:hide_header|pass_header|ignore_headers|intercept_errors|ignore_client_abort|socket_keepalive)
  ${gateway}_pass_request_(?:body|headers) (?:uwsgi|scgi|fastcgi)_param fastcgi_(?:index|split_path_info|keep_conn)
  uwsgi_modifier[12] proxy_(?:http_version|set_header|set_body|method|redirect|cookie_domain|cookie_path|cookie_flags)
  proxy_ssl_(?:server_name|name|protocols|ciphers|session_reuse)`);
/** Their blocks are tables, which only compute a variable. */
const tables = anyOf('map geo split_clients');

/** These directives decide who may pass. The log tells whom they have rejected. */
const gates = anyOf('allow deny satisfy auth_basic\\w* limit_except valid_referers ssl_verify_client');
/** Without these directives, the upstream may get other requests. So the report warns of them. */
const influential = anyOf(`limit_req limit_conn limit_rate mirror ${gateway}_cache proxy_ssl_certificate`);
/** These directives concern the process, its files, or the response on its way to the client. */
const incidental = anyOf(`
  listen root alias index autoindex\\w* default_type types\\w* charset\\w* access_log error_log log_\\w+ rewrite_log
  add_header\\w* add_trailer expires etag if_modified_since more_(?:set|clear)_headers sub_filter\\w* server_tokens
  gzip\\w* gunzip brotli\\w* zstd\\w* ssl ssl_\\w+ http2\\w* http3\\w* quic_\\w+ sendfile\\w* tcp_\\w+ aio directio
  keepalive_\\w+ send_timeout client_\\w+ reset_timedout_connection lingering_\\w+ chunked_transfer_encoding
  output_buffers postpone_output open_\\w+ \\w+_hash_(?:max|bucket)_size resolver\\w* set_real_ip_from real_ip_\\w+
  \\w+_in_redirect absolute_redirect disable_symlinks max_ranges limit_\\w+ mirror_request_body status_zone
  uninitialized_variable_warn ${gateway}_(?:cache_\\w+|no_cache|temp_path|bind|force_ranges|limit_rate) proxy_ssl_\\w+
  otel_\\w+ opentracing\\w*`);

export interface Confined {
  readonly http: Directive[];
  /** For each location that answers with a marker, the directive that is the reason. The marker has its index. */
  readonly reasons: Directive[];
  readonly dropped: Record<'incidental' | 'influential', Set<string>>;
  /** True if a directive was dropped that may reject requests. */
  hasGates: boolean;
}

export interface Confinement {
  readonly upstreamName: string;
  /** Of the upstream's servers. */
  readonly scheme: string;
  readonly entry: Entry;
  /** On 127.0.0.1. */
  readonly port: number;
}

/** Returns the block without its upstreams, and without the servers of other ports. */
export function confine(http: readonly Directive[], confinement: Confinement): Confined {
  const reserved = flatten(http).find(({ words }) => words.join().toLowerCase().includes(ownPrefix));
  if (reserved !== undefined) throw new ConfigProblem(`names with ${ownPrefix} are reserved`, reserved.place);
  return new Confiner(confinement).confine(http);
}

class Confiner {
  private readonly found: Confined = {
    http: [],
    reasons: [],
    dropped: { incidental: new Set(), influential: new Set() },
    hasGates: false,
  };

  constructor(private readonly confinement: Confinement) {}

  confine(http: readonly Directive[]): Confined {
    const { entry, port } = this.confinement;
    const flagsOf = (server: Directive): string[] =>
      listensOf(server).flatMap((listen) => (listen.port === entry.port ? ['listen', ...listen.flags] : []));
    const servers = named(http, 'server').filter((server) => flagsOf(server).length > 0);
    const declared = servers.find((server) => flagsOf(server).some((flag) => flag.startsWith('default')));
    // No Host would lead to a server without a plain name.
    const byDefault = entry.host === undefined ? entry.server : (declared ?? servers[0]);
    const reuses = servers.flatMap(flagsOf).includes('reuseport') ? 'reuseport' : '';
    const settings = http.filter((one) => !['server', 'upstream'].includes(nameOf(one)));
    const confined = servers.map((server) => {
      const flags = server === byDefault ? `default_server backlog=4096 ${reuses}` : '';
      const block = this.filter(server.block ?? [], rootOf(http, ''));
      return {
        ...server,
        words: ['server'],
        block: [...parseConfig(`listen 127.0.0.1:${port} ${flags};`), ...block],
      };
    });
    const kept = this.filter(settings, '');
    return { ...this.found, http: [...this.found.http, ...kept, ...confined] };
  }

  /** @param isInLocation a directive that we do not know makes a location answer with a marker */
  private filter(block: readonly Directive[], outerRoot: string, isInLocation = false): Directive[] {
    const root = rootOf(block, outerRoot);
    const isGateway = block.some((one) => passName.test(nameOf(one)));
    let reason: Directive | undefined;
    const kept = block.flatMap((typed): Directive | Directive[] => {
      const one = { ...typed, words: typed.words.map((word) => withOwnVariables(word, root)) };
      const name = nameOf(one);
      if (one.block === undefined) {
        // The script that `try_files $uri =404` looks for is on the upstream's servers.
        if (name === 'try_files' && isGateway && one.words.at(-1)?.startsWith('=') === true) return [];
        if (name === 'error_page') return withoutServerErrors(one);
        if (allowed.test(name)) return one;
        const pass = passName.test(name) ? this.confinePass(one) : undefined;
        if (pass !== undefined) return pass;
      } else if (name === 'location' || name === 'if')
        return { ...one, block: this.filter(one.block, root, isInLocation || name === 'location') };
      else if (tables.test(name)) return { ...one, block: one.block.map(toTableRow) };
      if (!this.drop(typed, isInLocation)) reason ??= typed;
      return [];
    });
    if (reason === undefined) return kept;
    const marker = `set $${ownPrefix}marker ${ownPrefix}${this.found.reasons.push(reason) - 1}; return 200;`;
    return [...parseConfig(marker), ...kept];
  }

  /** Returns false if the location cannot do without the directive. */
  private drop(directive: Directive, isInLocation: boolean): boolean {
    const name = nameOf(directive);
    const isOff = directive.words[1] === 'off';
    const isGate = gates.test(name);
    const isKnown = isOff || isGate || influential.test(name) || incidental.test(name);
    if (isGate || !(isKnown || passName.test(name))) this.found.hasGates ||= !isOff;
    if (!isKnown && isInLocation) return false;
    const matters = !isOff && (!isKnown || isGate || influential.test(name));
    this.found.dropped[matters ? 'influential' : 'incidental'].add(name);
    return true;
  }

  private confinePass(pass: Directive): Directive | undefined {
    const { upstreamName, scheme } = this.confinement;
    const [name = '', target = '', ...more] = pass.words;
    if (more.length > 0) throw new ConfigProblem('a semicolon is missing', pass.place);
    if (name !== 'proxy_pass')
      return target.replace(/^uwsgi:\/\//, '').toLowerCase() === upstreamName.toLowerCase()
        ? pass
        : undefined;
    const pattern = `${scheme}://${upstreamName.replaceAll('.', '\\.')}(?:[/?].*)?`;
    if (!target.includes('$')) return new RegExp(`^${pattern}$`, 'i').test(target) ? pass : undefined;
    const { host } = targetOf(pass);
    if (!host.startsWith('$') && !upstreamName.toLowerCase().startsWith(host)) return undefined;
    // The address is known only at run time, so nginx checks it for each request.
    const [variable, capture] = [`$${ownPrefix}pass_${this.found.http.length}`, `${ownPrefix}address`];
    const rows = [
      ['volatile'],
      [`~*^(?<${capture}>${pattern})\\z`, `$${capture}`],
      ['default', `http://${elsewhere}`],
    ];
    this.found.http.push({ words: ['map', target, variable], block: rows.map((words) => ({ words })) });
    return { ...pass, words: [name, variable] };
  }
}

function rootOf(block: readonly Directive[], outer: string): string {
  return named(block, 'root')[0]?.words[1] ?? outer;
}

/** The temporary nginx has no root, but FastCGI servers need its name. */
function withOwnVariables(word: string, root: string): string {
  return word
    .replace(/^\$(?:document|realpath)_root\b/, (variable) => (root === '' ? variable : root))
    .replace(new RegExp(`(?<=\\$\\{?)(?:${entryVariables.join('|')})\\b`, 'gi'), `${ownPrefix}$&`);
}

function toTableRow({ words, block, place }: Directive): Directive {
  if (block !== undefined || words[0] === 'include')
    throw new ConfigProblem('a table cannot contain this', place);
  return { words: words.map((word) => withOwnVariables(word, '')), place };
}

/** A page for 502 could turn a failed request into a quick success. */
function withoutServerErrors(errorPage: Directive): Directive[] {
  const words = errorPage.words.filter((word) => !/^5\d\d$/.test(word));
  return /^\d+$/.test(words[1] ?? '') ? [{ ...errorPage, words }] : [];
}

export const methodNames = ['least_conn', 'least_time', 'random', 'hash', 'ip_hash', 'sticky'];
const inUpstream = anyOf(`${methodNames.join(' ')} keepalive(?:_requests|_time|_timeout)?`);
const besideUpstream = anyOf('server zone resolver\\w* check\\w*');
const serverParameter =
  /^(?:(?:weight|max_fails|max_conns)=\d+|(?:fail_timeout|route)=[\w.-]+|backup|down|drain)$/;

/**
 * Returns the lines of an upstream but its zone. The baseline needs its way of balancing, so an unknown line is an error.
 *
 * @param addressOf returns the checked address for the address of a `server` line
 */
export function confineUpstream(
  upstream: Directive,
  addressOf: (typed: string) => string | undefined,
): Directive[] {
  return (upstream.block ?? []).flatMap((one) => {
    const [name = '', typed = '', ...rest] = one.words;
    if (one.block !== undefined || !(inUpstream.test(name) || besideUpstream.test(name)))
      throw new ConfigProblem(
        `an upstream with "${name.slice(0, 40)}" cannot be measured. Check its spelling, or remove it from a copy`,
        one.place,
      );
    if (name !== 'server') return inUpstream.test(name) ? one : [];
    // The name was resolved when the permission was checked.
    const parameters = rest.filter((word) => word !== 'resolve');
    const unknown = parameters.find((word) => !serverParameter.test(word));
    if (unknown !== undefined)
      throw new ConfigProblem(
        `a server with "${unknown.slice(0, 40)}" cannot be measured. Check its spelling and the semicolon before it`,
        one.place,
      );
    const address = parameters.includes('down') ? undefined : addressOf(typed);
    return { ...one, words: address === undefined ? downServer.words : [name, address, ...parameters] };
  });
}

export const downServer: Directive = { words: ['server', 'unix:/dev/null/down', 'down'] };
