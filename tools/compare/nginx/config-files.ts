/** The files of a configuration: the files in the output of `nginx -T`, or a file on disk with its includes. */
import { isUtf8 } from 'node:buffer';
import { existsSync, globSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, isAbsolute, join, matchesGlob, resolve } from 'node:path';
import { encodingOf, readTextFile, unreadableFile } from '#input/text-file.js';
import { ConfigProblem, flatten, named, nameOf, parseConfig, type Directive } from './syntax.js';

export interface ConfigFiles {
  /** The files that no other file includes, the main file first. */
  readonly roots: readonly string[];
  /** By their paths. A path that is not absolute names a text of ours. */
  readonly texts: ReadonlyMap<string, string>;
  /** The paths of the files, by the argument of their `include`. */
  readonly includes: ReadonlyMap<string, readonly string[]>;
  /** Sentences about files that were not found. */
  readonly remarks: readonly string[];
  /** The output of `nginx -T` from which the texts come. Absent for files on disk. */
  readonly dumpFile?: string;
}

const maxBytes = 16 * 2 ** 20;
const maxIncludeDepth = 16;
const dumpHeading = /^# configuration file (.+):\r?\n/m;
const includeDirective = /\binclude["']?\s+(?:"([^"]+)"|'([^']+)'|([^\s;]+))/g;
const systemFolder = '/etc/nginx';
/** Debian's file. A site's file often includes it, and is copied without it. */
const proxyParams = `proxy_set_header Host $http_host;
proxy_set_header X-Real-IP $remote_addr;
proxy_set_header X-Forwarded-For $proxy_add_x_forwarded_for;
proxy_set_header X-Forwarded-Proto $scheme;
`;

export function readConfigFiles(file: string): ConfigFiles {
  const text = readExactly(file);
  const [before = '', ...parts] = text.split(dumpHeading);
  // Before the first file, `nginx -T 2>&1` has nginx's messages.
  if (parts.length > 0 && !/[;{]\s*$/m.test(before)) return { ...readDump(parts), dumpFile: file };
  const own = readTree(resolve(file), text);
  // The file of a site may leave its upstream to another file of the configuration.
  const main = [1, 2].map((levels) => resolve(file, '../'.repeat(levels), 'nginx.conf')).find(existsSync);
  if (main === undefined || named(flatten(expand(own)), 'upstream').length > 0) return own;
  const whole = readTree(main, readExactly(main));
  return [...whole.texts.keys()].map(realPathOf).includes(realPathOf(resolve(file))) ? whole : own;
}

/** Keeps the line ends, because a diff must match them. */
function readExactly(file: string): string {
  try {
    const stats = statSync(file);
    const bytes = stats.isFile() && stats.size <= maxBytes ? readFileSync(file) : undefined;
    // nginx takes any bytes, for example in a comment.
    if (bytes !== undefined && encodingOf(bytes) === 'utf-8' && !bytes.includes(0))
      return bytes.toString(isUtf8(bytes) ? 'utf8' : 'latin1').replace(/\r(?!\n)/g, '\n');
  } catch (cause) {
    throw unreadableFile(file, cause);
  }
  return readTextFile(file, maxBytes);
}

/** Returns the encoding in which `readExactly` has read this file. A diff must have the same bytes. */
export function encodingOfFile({ dumpFile }: ConfigFiles, path: string): 'utf8' | 'latin1' {
  const source = dumpFile ?? path;
  const bytes = statSync(source, { throwIfNoEntry: false })?.isFile() ? readFileSync(source) : undefined;
  return bytes === undefined || encodingOf(bytes) !== 'utf-8' || isUtf8(bytes) ? 'utf8' : 'latin1';
}

export function realPathOf(path: string): string {
  return existsSync(path) ? realpathSync(path) : path;
}

/** @param parts the path and the text of each file in turn */
function readDump(parts: readonly string[]): ConfigFiles {
  const main = resolve(parts[0] ?? '');
  const matches = (path: string, pattern: string): boolean =>
    path === resolve(dirname(main), pattern) || matchesGlob(path, resolve(dirname(main), pattern));
  const dumped = new Map<string, string>();
  const patterns = [main];
  let current = main;
  for (let index = 0; index < parts.length; index += 2) {
    const [path, text] = [resolve(parts[index] ?? ''), parts[index + 1] ?? ''];
    // nginx prints a file once, and after its include. Any other heading is a comment that was pasted into a file.
    if (!dumped.has(path) && patterns.some((pattern) => matches(path, pattern)))
      dumped.set((current = path), text);
    else
      dumped.set(
        current,
        `${dumped.get(current)}# configuration file ${parts[index]}:${text.includes('\r\n') ? '\r\n' : '\n'}${text}`,
      );
    for (const [, ...pattern] of text.matchAll(includeDirective)) patterns.push(pattern.join(''));
  }
  const find = (pattern: string): string[] =>
    [...dumped.keys()].filter((path) => matches(path, pattern)).sort();
  // nginx adds an empty line to each file.
  return collect(main, (path) => dumped.get(path)?.replace(/\r?\n$/, '') ?? '', find);
}

function readTree(main: string, text: string): ConfigFiles {
  const isWhole = named(parseConfig(text, main), 'http').length > 0;
  // A relative include starts at the folder of nginx.conf, which lies above the folder of a site's file.
  const folders = isWhole ? [dirname(main)] : [dirname(main), dirname(dirname(main)), systemFolder];
  const find = (pattern: string): string[] => {
    // In a copy of /etc/nginx, the includes still name the original.
    const relative = isAbsolute(pattern) ? /\/nginx\/(?:conf\/)?(.+)/.exec(pattern)?.[1] : pattern;
    const places = [...folders.flatMap((folder) => (relative ? join(folder, relative) : [])), pattern];
    const filesAt = (place: string): string[] =>
      globSync(place).filter((path) => statSync(path, { throwIfNoEntry: false })?.isFile());
    return (
      places
        .filter(isAbsolute)
        .map(filesAt)
        .find((paths) => paths.length > 0) ?? []
    ).sort();
  };
  return collect(main, (path) => (path === main ? text : readExactly(path)), find);
}

function collect(
  main: string,
  read: (path: string) => string,
  find: (pattern: string) => string[],
): ConfigFiles {
  const texts = new Map([[main, read(main)]]);
  const includes = new Map<string, string[]>();
  const remarks: string[] = [];
  // The loop also visits the files that it adds.
  for (const [path, text] of texts)
    for (const { words } of named(flatten(parseConfig(text, path)), 'include')) {
      const [, pattern = ''] = words;
      if (includes.has(pattern)) continue;
      const found = find(pattern);
      includes.set(pattern, found);
      for (const one of found) if (!texts.has(one)) texts.set(one, read(one));
      if (found.length > 0 || /[*?[]|mime\.types$/.test(pattern)) continue;
      if (basename(pattern) === 'proxy_params') {
        includes.set(pattern, ['proxy_params']);
        texts.set('proxy_params', proxyParams);
        remarks.push(`${pattern} was not found, so Debian's file of that name stands in.`);
      } else remarks.push(`The included file ${pattern} was not found. \`nginx -T\` prints all files.`);
    }
  return { roots: [main], texts, includes, remarks };
}

/** Returns the directives, with each `include` replaced by the directives of its files. */
export function expand({ roots, texts, includes }: ConfigFiles): Directive[] {
  const ofFile = (path: string, depth: number): Directive[] =>
    ofBlock(parseConfig(texts.get(path) ?? '', path), depth);
  const ofBlock = (block: readonly Directive[], depth: number): Directive[] =>
    block.flatMap((one) => {
      if (nameOf(one) !== 'include') return { ...one, block: one.block && ofBlock(one.block, depth) };
      if (depth === maxIncludeDepth) throw new ConfigProblem('a file includes itself', one.place);
      return (includes.get(one.words[1] ?? '') ?? []).flatMap((path) => ofFile(path, depth + 1));
    });
  return roots.flatMap((path) => ofFile(path, 0));
}
