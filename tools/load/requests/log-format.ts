/** Reads lines by a `log_format` of nginx. A line matches as a whole, or not at all. */
import { Failure } from '#client/failure.js';
import { fieldOf, type Fields } from './parse-request.js';

export interface FormatText {
  readonly name: string;
  readonly text: string;
}

export interface LogFormat {
  readonly name: string;
  /** The variables that no request gets. */
  readonly unused: readonly string[];
  match(line: string): Fields | undefined;
}

const common = '$remote_addr $ident $remote_user [$time_local] "$request" $status $body_bytes_sent';

/** The more exact formats come first. `$further_fields` is optional, and begins with a separator. */
export const namedFormats: readonly FormatText[] = [
  { name: 'combined', text: `${common} "$http_referer" "$http_user_agent"$further_fields` },
  { name: 'common', text: `${common}$further_fields` },
  { name: 'vhost', text: `$host ${common}$further_fields` },
  {
    name: 'alb',
    text: '$type $time_iso8601 $balancer $remote_addr:$remote_port $upstream_addr $request_time $target_time $response_time $status $target_status $request_length $bytes_sent "$request"$further_fields',
  },
  { name: 'tabs', text: '$remote_addr\t$time_local\t$request\t$request_time\t$status\t$body_bytes_sent' },
  { name: 'request-status', text: '$earlier_fields"$request" $status$further_fields' },
];

const variable = /\$(?:\{(\w+)\}|(\w+))/;
/** The variables whose values have a known shape. */
const shapes = new Map(
  Object.entries({
    status: '\\d{3}',
    remote_addr: '[\\w.:%-]+',
    time_local: '\\d\\d/\\w{3}/\\d{4}:[\\d:.]+ [+-]\\d{4}',
    time_iso8601: '\\d{4}-[\\dT:.Z+-]+',
    request_time: '-?\\d+(?:\\.\\d+)?|-',
    body_bytes_sent: '\\d+|-',
    is_args: '[?-]?',
    scheme: 'https?',
    earlier_fields: '.*?',
    further_fields: '(?:[\\s|,;].*)?',
  }),
);

/** @param next the character after the variable; empty at the end of the line or before another variable */
function patternOf(name: string, next: string): string {
  const shape = shapes.get(name);
  if (shape !== undefined) return shape;
  if (next === '"') return '(?:[^"\\\\]|\\\\.)*';
  if (name === 'request') return '\\S+ \\S+ HTTP/[\\d.]+|\\S*';
  const end = next === '' ? '' : RegExp.escape(next);
  // nginx lists a value for each server that it has tried.
  if (name.startsWith('upstream_')) return `[^\\s${end}]*(?:(?:, | : )[^\\s${end}]+)*`;
  if (/^(?:uri|args|query_string)$|_uri$/.test(name))
    return name === 'uri' ? '/[^?\\s]*' : name.endsWith('uri') ? '/\\S*?' : '\\S*?';
  // A client chooses these values, and may put spaces into them.
  if (next === ' ') return /^(?:sent_)?http_(?!host)|^remote_user/.test(name) ? '[^"]{0,1000}?' : '\\S*';
  return next === '' ? '.*?' : `[^${end}]*`;
}

/** Returns undefined if the format has no request. */
export function compileFormat({ name, text }: FormatText): LogFormat | undefined {
  // The parts are a text, and then the two groups of `variable` and a text in turn.
  const parts = text.trim().split(variable) as (string | undefined)[];
  const names: string[] = [];
  let source = RegExp.escape(parts[0] ?? '');
  for (let index = 1; index < parts.length; index += 3) {
    const [own, after] = [(parts[index] ?? parts[index + 1] ?? '').toLowerCase(), parts[index + 2] ?? ''];
    names.push(own);
    source += `(${patternOf(own, after.slice(0, 1))})${RegExp.escape(after)}`;
  }
  const fields = names.map(fieldOf);
  const has = (...wanted: string[]): boolean => fields.some((field = 'time') => wanted.includes(field));
  // Without the method, a write would count as a GET.
  if (!has('request') && !(has('method') && has('target', 'path'))) return undefined;
  const pattern = new RegExp(`^${source}$`, 's');
  return {
    name,
    unused: names.filter((one) => fieldOf(one) === undefined && /^(?:http_|cookie_|request_body$)/.test(one)),
    match(line) {
      const values = pattern.exec(line);
      if (values === null) return undefined;
      const found: Fields = {};
      for (const [index, field] of fields.entries())
        if (field !== undefined) found[field] ??= unescape(values[index + 1] ?? '');
      return found;
    },
  };
}

/** nginx logs a byte as `\xE4`. Apache and `escape=json` put a backslash before a quote and a backslash. */
function unescape(value: string): string {
  return value.replace(/\\(?:(?:x|u00)([\da-f]{2})|(["\\/]))/gi, (_, hex?: string, plain = '') =>
    hex === undefined ? (plain as string) : `%${hex}`,
  );
}

/**
 * Reads `--log-format`: the name of a format, its text, or a whole `log_format` directive.
 *
 * @param known the formats of the user's configuration
 */
export function requireFormat(typed: string, known: readonly FormatText[]): LogFormat {
  const all = [...known, ...namedFormats];
  const quoted = /^\s*(?:log_format\s|')/.test(typed) ? typed.match(/'[^']*'/g) : null;
  const text = (quoted?.map((part) => part.slice(1, -1)).join('') ?? typed).replaceAll('\\t', '\t');
  const format = compileFormat(all.find(({ name }) => name === typed) ?? { name: '--log-format', text });
  if (format !== undefined) return format;
  throw new Failure(
    `--log-format takes ${all.map(({ name }) => name).join(', ')}, or the text of a log_format in single quotes. ` +
      'It needs $request, or $request_method and $request_uri.',
  );
}
