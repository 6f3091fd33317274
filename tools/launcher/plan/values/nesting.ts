import { Lexer, Parser } from 'yaml';

/** Real files have fewer than 15 levels. The YAML library and all readers of values are recursive. */
const maxDepth = 64;

export const tooDeep = `lists and keys are nested more than ${maxDepth} levels deep`;

/** Returns the offset at which a YAML text exceeds `maxDepth`, or undefined. It stops reading there. */
export function findDeepNesting(text: string): number | undefined {
  const parser = new Parser();
  for (const lexeme of new Lexer().lex(text)) {
    Array.from(parser.next(lexeme));
    if (parser.stack.length > maxDepth) return parser.offset;
  }
  return undefined;
}

/** Returns `value`, or throws if it exceeds `maxDepth`. Aliases and keys such as `a.b.c` nest deeper than their text. */
export function requireShallow(value: unknown, depth = 0): unknown {
  if (depth > maxDepth) throw new Error(tooDeep);
  if (typeof value === 'object' && value !== null)
    for (const [key, inner] of Object.entries(value)) requireShallow(inner, depth + key.split('.').length);
  return value;
}
