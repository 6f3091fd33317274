/** The syntax of nginx's configuration, as ngx_conf_read_token() reads it. */

/** Where a directive stands. `start` and `end` enclose it in the file's text, or its head up to the `{`. */
export interface Place {
  readonly file: string;
  readonly line: number;
  readonly start: number;
  readonly end: number;
}

export interface Directive {
  /** The name and the arguments, without their quotes. */
  readonly words: readonly string[];
  readonly block?: readonly Directive[] | undefined;
  readonly place?: Place | undefined;
}

/** A mistake in a user's configuration. */
export class ConfigProblem extends Error {
  constructor(
    message: string,
    readonly place?: Pick<Place, 'file' | 'line'> | undefined,
  ) {
    super(message);
  }
}

const maxDepth = 32;
/** Space, a comment, a Markdown fence, punctuation, a quoted word, a plain word, or a quote without its end. */
const token =
  /\s+|#.*|^(?:```|~~~)[\w ]*$|([;{}])|"((?:\\[^]|[^"\\])*)"|'((?:\\[^]|[^'\\])*)'|((?!["'])(?:\$\{|\\[^]|[^\s;{])+)|([^])/my;
/** A long string or comment, a comment, a string, or a brace of Lua. */
const luaToken = /(?:--)?\[(=*)\[[^]*?\]\1\]|--.*|"(?:\\[^]|[^"\\\n])*"|'(?:\\[^]|[^'\\\n])*'|[{}]/g;
const escapes: Readonly<Record<string, string>> = { t: '\t', r: '\r', n: '\n' };

export function parseConfig(text: string, file = ''): Directive[] {
  const open: Directive[][] = [[]];
  let words: string[] = [];
  let [line, at] = [1, 0];
  let first = { file, line, start: 0 };
  while (at < text.length) {
    token.lastIndex = at;
    const [whole = '', mark, double, single, plain, stray] = token.exec(text) ?? [];
    const word = double ?? single ?? plain;
    let end = at + whole.length;
    if (stray !== undefined) throw new ConfigProblem('a quote is not closed', { file, line });
    if (/^[“”‘’]/.test(plain ?? ''))
      throw new ConfigProblem('a word begins with a curly quote. Write a straight quote', { file, line });
    if (word !== undefined) {
      if (words.length === 0) first = { file, line, start: at };
      words.push(word.replace(/\\(["'\\trn])/g, (_, letter: string) => escapes[letter] ?? letter));
    } else if (mark === '}') {
      if (words.length > 0) throw new ConfigProblem('a semicolon is missing', first);
      if (open.pop() === undefined || open.length === 0)
        throw new ConfigProblem('a } closes no block', { file, line });
    } else if (mark !== undefined) {
      if (words.length === 0) throw new ConfigProblem(`a ${mark} follows no directive`, { file, line });
      const block: Directive[] = [];
      open.at(-1)?.push({ words, place: { ...first, end }, ...(mark === '{' && { block }) });
      if (mark === '{' && words[0]?.endsWith('_by_lua_block') === true) end = endOfLua(text, end, first);
      else if (mark === '{' && open.push(block) > maxDepth)
        throw new ConfigProblem('the blocks are nested too deeply', first);
      words = [];
    }
    line += text.slice(at, end).split('\n').length - 1;
    at = end;
  }
  if (words.length > 0) throw new ConfigProblem('a semicolon is missing', first);
  if (open.length > 1) throw new ConfigProblem('a } is missing at the end', { file, line });
  return open[0] ?? [];
}

function endOfLua(text: string, start: number, place: ConfigProblem['place']): number {
  let depth = 1;
  for (const { 0: found, index } of text.slice(start).matchAll(luaToken)) {
    depth += Number(found === '{') - Number(found === '}');
    if (depth === 0) return start + index + 1;
  }
  throw new ConfigProblem('the block of Lua is not closed', place);
}

export interface RenderedLine {
  readonly text: string;
  readonly place?: Place | undefined;
}

/** nginx gets only this text, and never the user's own. So it reads exactly the words that were checked. */
export function renderLines(directives: readonly Directive[], indent = ''): RenderedLine[] {
  return directives.flatMap(({ words, block, place }) => {
    const head = indent + words.map(quote).join(' ');
    return block === undefined
      ? [{ text: `${head};`, place }]
      : [{ text: `${head} {`, place }, ...renderLines(block, `${indent}    `), { text: `${indent}}`, place }];
  });
}

export function renderConfig(directives: readonly Directive[]): string[] {
  return renderLines(directives).map(({ text }) => text);
}

function quote(word: string): string {
  if (/^[\w$/.,:=@*^~+[\]-]+$/.test(word)) return word;
  const escaped = word.replace(/\\(?=["'\\trn\t\r\n]|$)|"/g, '\\$&');
  return `"${escaped.replace(/[\t\r\n]/g, (space) => JSON.stringify(space).slice(1, -1))}"`;
}

export const nameOf = ({ words }: Directive): string => words[0] ?? '';

export function named(directives: readonly Directive[] | undefined, name: string): Directive[] {
  return (directives ?? []).filter((one) => nameOf(one) === name);
}

/** Returns the directives and all that their blocks contain. */
export function flatten(directives: readonly Directive[] | undefined): Directive[] {
  return (directives ?? []).flatMap((one) => [one, ...flatten(one.block)]);
}
