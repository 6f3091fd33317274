/** The syntax of nginx's configuration. */

export interface Directive {
  /** The name and the arguments, without their quotes. */
  readonly words: readonly string[];
  readonly block?: readonly Directive[];
  /** Of a directive without a block. It is never a user's text. */
  readonly comment?: string | undefined;
  /** In the user's file. */
  readonly line?: number;
}

/** A mistake in a user's configuration. The caller adds the name of the file. */
export class ConfigProblem extends Error {
  constructor(
    message: string,
    readonly line?: number,
  ) {
    super(message);
  }
}

const maxDepth = 8;
/** Space, a comment, punctuation, a quoted word, a plain word, or a quote without its end. */
const token =
  /\s+|#.*|([;{}])|"((?:\\[^]|[^"\\])*)"|'((?:\\[^]|[^'\\])*)'|((?!["'])(?:\$\{\w+\}|\\.|[^\s;{}])+)|([^])/g;

export function parseConfig(text: string): Directive[] {
  const open: Directive[][] = [[]];
  let words: string[] = [];
  let [line, firstLine] = [1, 1];
  for (const [whole, mark, double, single, plain, stray] of text.matchAll(token)) {
    const word = double ?? single ?? plain;
    if (stray !== undefined) throw new ConfigProblem('a quote is not closed', line);
    if (word !== undefined) {
      if (!/^[\x20-\x7e]*$/.test(word))
        throw new ConfigProblem(
          'a word has a line break or a character outside of ASCII, such as a curly quote',
          line,
        );
      if (words.length === 0) firstLine = line;
      words.push(word.replace(/\\(["'\\])/g, '$1'));
    } else if (mark === '}') {
      if (words.length > 0) throw new ConfigProblem('a semicolon is missing', firstLine);
      if (open.pop() === undefined || open.length === 0) throw new ConfigProblem('a } closes no block', line);
    } else if (mark !== undefined) {
      if (words.length === 0) throw new ConfigProblem(`a ${mark} follows no directive`, line);
      const block: Directive[] = [];
      open.at(-1)?.push({ words, line: firstLine, ...(mark === '{' && { block }) });
      if (mark === '{' && open.push(block) > maxDepth)
        throw new ConfigProblem('the blocks are nested too deeply', line);
      words = [];
    }
    line += whole.split('\n').length - 1;
  }
  if (words.length > 0) throw new ConfigProblem('a semicolon is missing', firstLine);
  if (open.length > 1) throw new ConfigProblem('a } is missing at the end', line);
  return open[0] ?? [];
}

/** nginx gets only this text, and never the user's own. So it reads exactly the words that were checked. */
export function renderConfig(directives: readonly Directive[], indent = ''): string[] {
  return directives.flatMap(({ words, block, comment }) => {
    const head = indent + words.map(quote).join(' ');
    return block === undefined
      ? [`${head};${comment === undefined ? '' : `  # ${comment}`}`]
      : [`${head} {`, ...renderConfig(block, `${indent}    `), `${indent}}`];
  });
}

function quote(word: string): string {
  return /^[\w$/.,:=@*^~+[\]-]+$/.test(word) ? word : `"${word.replace(/\\(?=["'\\trn]|$)|"/g, '\\$&')}"`;
}

export const nameOf = ({ words }: Directive): string => words[0] ?? '';
