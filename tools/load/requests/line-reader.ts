/** Chooses the format of a file by its first lines, and reads each line by that format. */
import { parseJsonLine } from './json-line.js';
import { compileFormat, namedFormats, requireFormat, type FormatText, type LogFormat } from './log-format.js';
import { methods, toRequest, type Fields, type Parsed } from './parse-request.js';

export interface FormatOptions {
  /** As typed for `--log-format`. */
  readonly logFormat?: string | undefined;
  /** The formats of the user's configuration. */
  readonly knownFormats?: readonly FormatText[] | undefined;
}

/** A container's output mixes these lines with the access log. */
export const message = {
  problem: "it is a message of nginx's error log or of its container, and not of the access log",
};
const messageStart = /^[\d/]{10} [\d:]{8} \[[a-z]+\] \d+#|^(?:\/docker-entrypoint|\d\d-[\w-]+)\.(?:env)?sh: /;
/** What `docker compose logs`, `kubectl logs --prefix` and their timestamps put before a line. */
const containerPrefix =
  /^(?:[\w.-]+ +\| |\[pod\/\S+\] )?(?:\d{4}-\d\d-\d\dT[\d:.]+Z (?:std(?:out|err) F )?)?/;
const listed = new RegExp(`^(?:(${methods})\\s+)?((?:/|https?://).*?)(?: HTTP/[\\d.]+)?$`, 'i');
/** nginx accepts a request line and each header of up to 8 KiB. */
const maxLineLength = 24_000;

export class LineReader {
  /** The names of the formats that lines have matched so far. */
  readonly formats = new Set<string>();
  readonly unusedFields = new Set<string>();
  private readonly format: LogFormat | undefined;
  private readonly takesList: boolean;
  private readonly takesJson: boolean;

  constructor(firstLines: readonly string[], { logFormat, knownFormats = [] }: FormatOptions) {
    const lines = firstLines.map(unwrap).filter(({ bare }) => bare !== '' && !messageStart.test(bare));
    const countOf = (format: LogFormat): number => lines.filter((line) => matchLog(format, line)).length;
    const [own, named] = [knownFormats, namedFormats].map((all) =>
      all.flatMap((one) => compileFormat(one) ?? []),
    );
    const formats = [...(own ?? []), ...(named ?? [])];
    const counts = formats.map(countOf);
    const most = Math.max(...counts);
    // A looser format would also take the lines that are cut off.
    const fitting = formats.find((_, index) => (counts[index] ?? 0) > 0.6 * most);
    this.format = logFormat === undefined ? fitting : requireFormat(logFormat, knownFormats);
    this.takesJson = logFormat === undefined;
    this.takesList = logFormat === undefined && lines.filter(({ bare }) => matchList(bare)).length >= most;
  }

  /** Returns undefined for an empty line and a comment. */
  read(typed: string): Parsed | undefined {
    const line = unwrap(typed);
    const { bare } = line;
    if (bare === '' || /^(?:#|\/\/\s|```)/.test(bare)) return undefined;
    if (messageStart.test(bare)) return message;
    const logged = this.format && matchLog(this.format, line);
    if (this.format !== undefined && logged !== undefined) {
      for (const name of this.format.unused) this.unusedFields.add(name);
      if (logged.further) this.unusedFields.add(`those after the format ${this.format.name}`);
      return this.counted(this.format.name, toRequest(logged, true));
    }
    if (this.takesJson && bare.startsWith('{'))
      return this.counted('JSON', parseJsonLine(bare, this.unusedFields));
    if (/^\[\s*(?:\{|$)/.test(bare))
      return { problem: 'it begins a JSON array. Write one object on each line, as `jq -c ".[]"` does' };
    if (bare.length > maxLineLength) return { problem: `it has more than ${maxLineLength} characters` };
    const item = this.takesList ? matchList(bare) : undefined;
    if (item !== undefined) return this.counted('list', toRequest(item, false));
    return {
      problem:
        this.format === undefined
          ? 'it is not a line of an access log in a known format, a path that begins with /, or a JSON object'
          : `it does not match the format ${this.format.name}`,
    };
  }

  private counted(format: string, parsed: Parsed): Parsed {
    if (!('problem' in parsed)) this.formats.add(format);
    return parsed;
  }
}

/** A format may itself begin like the prefix of a container, so both forms of a line are tried. */
interface Line {
  readonly whole: string;
  readonly bare: string;
}

function unwrap(typed: string): Line {
  // Docker's files wrap each line of a container's output.
  const wrapped = /^\{\s*"log":\s*("(?:[^"\\\p{Cc}]|\\["\\/bfnrt]|\\u[\da-fA-F]{4})*")/u.exec(typed)?.[1];
  const whole = (wrapped === undefined ? typed : (JSON.parse(wrapped) as string)).trim();
  return { whole, bare: whole.replace(containerPrefix, '') };
}

function matchLog(format: LogFormat, { whole, bare }: Line): Fields | undefined {
  if (whole.length > maxLineLength) return undefined;
  return format.match(whole) ?? (bare === whole ? undefined : format.match(bare));
}

function matchList(line: string): Fields | undefined {
  const text = line
    .replace(/\s#.*/, '')
    .trim()
    .replace(/^"(.*)"$/, '$1');
  const [, method = 'GET', path] = listed.exec(text) ?? [];
  // A path with a tab or a protocol in it is a line of a log in some other format.
  return path === undefined || /\t| HTTP\/\d/.test(path) ? undefined : { method, path };
}
