import { LRUCache } from 'lru-cache';
import { Lexer, parseAllDocuments, type Document } from 'yaml';

import { Failure } from '#client/failure.js';
import { keepAsWritten } from '#input/keep-as-written.js';
import { findTypingMistake, tidyYaml } from '#input/pasted-text.js';
import { readTextFile } from '#input/text-file.js';
import { isMapping, overlay, type Layer, type Mapping } from './mapping.js';
import { findDeepNesting, requireShallow, tooDeep } from './nesting.js';

/** Kubernetes cannot store a larger release either. */
const maxFileBytes = 1024 * 1024;
/** The chart's own values have fewer than 1,000 keys and list items. Some checks compare each entry with all others. */
const maxEntries = 10_000;
/** Each document is merged with all earlier documents. */
const maxDocuments = 100;
/** Room for values.yaml, the overlays of all stages, and some files of the user. */
const maxParsedFiles = 32;

/** The values as JSON, by the text of their file. A plan of several stages reads the same files dozens of times. */
const parsedFiles = new LRUCache<string, string>({ max: maxParsedFiles });

export function readValuesFile(path: string): Layer {
  const text = readTextFile(path, maxFileBytes);
  const json = parsedFiles.get(text) ?? JSON.stringify(parseValues(text, path).values);
  parsedFiles.set(text, json);
  return { source: path, values: JSON.parse(json) as Mapping };
}

/** Reads YAML or JSON as Helm does: `yes` and `off` are booleans, and later keys and documents replace earlier ones. */
export function parseValues(text: string, source: string): Layer {
  // Text from a web page has non-breaking spaces, which YAML takes for letters. Only those before a value are replaced.
  const spaced = text.replace(/^[ \u00a0]*(?:[\w-]+:[ \u00a0]+)?/gm, (start) =>
    start.replaceAll('\u00a0', ' '),
  );
  const tidy = tidyYaml(spaced);
  if (findDeepNesting(tidy) !== undefined) throw new Failure(`${source} is not valid YAML: ${tooDeep}.`);
  requireShortText(tidy, source);
  const documents = parseAllDocuments(tidy, {
    version: '1.1',
    uniqueKeys: false,
    logLevel: 'error',
    // Helm leaves dates as text.
    customTags: (tags) => tags.filter((tag) => typeof tag === 'string' || !tag.tag.endsWith(':timestamp')),
  });
  const [error] = documents.flatMap(({ errors }) => errors);
  const mistake = error && findTypingMistake(tidy, error.pos[0]);
  if (mistake !== undefined)
    throw new Failure(`${source} is not valid YAML at line ${mistake.line}: ${mistake.message}.`);
  const contents = documents.map((document) => contentOf(document, source));
  // Aliases make more entries than the text has.
  if (countEntries(contents) > maxEntries) throw tooLarge(source);
  return { source, values: contents.reduce(overlay, {}) };
}

/** Stops at the limits, without parsing the text. An entry has at most two marks, as in `a: 1,`. */
function requireShortText(text: string, source: string): void {
  let marks = 0;
  let documents = 0;
  for (const lexeme of new Lexer().lex(text)) {
    if (/^[:,?-]$/.test(lexeme) && ++marks > 2 * maxEntries) throw tooLarge(source);
    if ((lexeme === '---' || lexeme === '...') && ++documents > maxDocuments) throw tooLarge(source);
  }
}

function countEntries(value: unknown): number {
  if (typeof value !== 'object' || value === null) return 0;
  return Object.values(value).reduce((sum: number, inner) => sum + 1 + countEntries(inner), 0);
}

const tooLarge = (source: string): Failure =>
  new Failure(
    `${source} is too large for a file of values: the limits are ${maxEntries} keys and list items, and ${maxDocuments} documents.`,
  );

function contentOf(document: Document, source: string): Mapping {
  const [changed] = keepAsWritten(document, 'env');
  if (changed !== undefined)
    throw new Failure(
      `${source}: Helm would read env.${changed} as a number, and so change it. Put its value in quotes.`,
    );
  let content: unknown;
  try {
    const [error] = document.errors;
    if (error !== undefined) throw error;
    // The detour through JSON copies what aliases share, and rejects an alias that contains itself.
    content = requireShallow(JSON.parse(JSON.stringify(document.toJS() ?? {})));
  } catch (error) {
    throw new Failure(`${source} is not valid YAML: ${(error as Error).message.trimEnd()}`);
  }
  if (isMapping(content)) return content;
  throw new Failure(`${source} must contain keys and values, such as "transport: rpc".`);
}
