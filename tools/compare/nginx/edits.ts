/** Changes the text of a configuration as its author would, and writes the change as a unified diff. */
import { dirname, isAbsolute, relative } from 'node:path';
import { diff } from 'node:util';
import { encodingOfFile, realPathOf, type ConfigFiles } from './config-files.js';
import type { Directive, Place } from './syntax.js';

export interface Edit extends Omit<Place, 'line'> {
  readonly text: string;
}

export function replace({ place }: Directive, text: string): Edit[] {
  return place === undefined ? [] : [{ ...place, text }];
}

/** Removes the whole line if the directive has it to itself. */
export function remove({ texts }: ConfigFiles, { place }: Directive): Edit[] {
  if (place === undefined) return [];
  const { before, after } = surroundingsOf(texts, place);
  const isAlone = before.trim() === '' && after !== undefined;
  const range = isAlone ? { start: place.start - before.length, end: place.end + after.length } : {};
  return [{ ...place, ...range, text: '' }];
}

/** Inserts after a directive, or at the beginning of its block. */
export function insertAfter(
  { texts }: ConfigFiles,
  { place, block }: Directive,
  lines: readonly string[],
): Edit[] {
  if (place === undefined) return [];
  const { before, after } = surroundingsOf(texts, place);
  const at = place.end + (after?.length ?? 0);
  const model = block === undefined ? before : (texts.get(place.file) ?? '').slice(at).replace(/^\s*\n/, '');
  const [indent, lineEnd] = [/^[ \t]*/.exec(model)?.[0], after?.endsWith('\r\n') === true ? '\r\n' : '\n'];
  const text = lines
    .map((line) => (after === undefined ? ` ${line}` : `${indent}${line}${lineEnd}`))
    .join('');
  return [{ file: place.file, start: at, end: at, text }];
}

/** Returns the line before and after a place. `after` has the line end, and is undefined if more than a comment follows. */
function surroundingsOf(
  texts: ConfigFiles['texts'],
  { file, start, end }: Place,
): { before: string; after?: string | undefined } {
  const text = texts.get(file) ?? '';
  return {
    before: text.slice(text.lastIndexOf('\n', start) + 1, start),
    after: /^[ \t]*(?:#.*)?\r?\n/.exec(text.slice(end))?.[0],
  };
}

export function applyEdits(files: ConfigFiles, edits: readonly Edit[]): ConfigFiles {
  const texts = new Map(files.texts);
  // A file that is included twice gets each edit once.
  const unique = new Map(edits.map((edit) => [[edit.file, edit.start, edit.text].join(), edit]));
  const backwards = [...unique.values()]
    .sort((one, other) => one.start - other.start || one.end - other.end)
    .reverse();
  for (const { file, start, end, text } of backwards) {
    const old = texts.get(file) ?? '';
    texts.set(file, old.slice(0, start) + text + old.slice(end));
  }
  return { ...files, texts };
}

export interface Patch {
  /** Empty if nothing changes, or if a part of the change has no place in the user's files. */
  readonly diff: string;
  /** The arguments with which `patch` finds the files. */
  readonly patchArguments: readonly string[];
  /** The encoding of the user's files, in which `patch` needs the diff. */
  readonly diffEncoding: 'utf8' | 'latin1';
}

export const noPatch: Patch = { diff: '', patchArguments: [], diffEncoding: 'utf8' };
const contextLines = 3;

/** @param isEdit `after` is an edit of `before`. Otherwise its files replace the files of `before` in their order. */
export function toPatch(before: ConfigFiles, after: ConfigFiles, isEdit: boolean): Patch {
  if (!isEdit && before.texts.size !== after.texts.size) return noPatch;
  const newTexts = [...after.texts.values()];
  const changes = [...before.texts]
    .map(([path, old], index) => ({ path, old, text: newTexts[index] ?? '' }))
    .filter(({ old, text }) => old !== text);
  if (changes.length === 0 || changes.some(({ path }) => !isAbsolute(path))) return noPatch;
  // `patch` takes neither a symbolic link nor a path that leaves its folder.
  const paths = changes.map(({ path }) => realPathOf(path));
  let folder = realPathOf(dirname(before.roots[0] ?? '/'));
  while (paths.some((path) => relative(folder, path).startsWith('../'))) folder = dirname(folder);
  const diffs = changes.map(({ old, text }, index) => {
    const name = relative(folder, paths[index] ?? '');
    const end = name.includes(' ') ? '\t\n' : '\n';
    return `--- a/${name}${end}+++ b/${name}${end}${toHunks(old, text)}`;
  });
  return {
    diff: diffs.join(''),
    patchArguments: ['-p1', '-d', folder],
    diffEncoding: encodingOfFile(before, changes[0]?.path ?? ''),
  };
}

function toHunks(old: string, text: string): string {
  const linesOf = (whole: string): string[] => whole.split(/(?<=\n)/);
  const lines = diff(linesOf(old), linesOf(text)).map(([side, line]) => `${'+ -'[side + 1]}${line}`);
  const hunks: { start: number; end: number }[] = [];
  for (const [index, line] of lines.entries()) {
    if (line.startsWith(' ')) continue;
    const [last, start, end] = [hunks.at(-1), Math.max(0, index - contextLines), index + contextLines + 1];
    if (last !== undefined && start <= last.end) last.end = end;
    else hunks.push({ start, end });
  }
  return hunks
    .map(({ start, end }) => {
      const own = lines.slice(start, end);
      const range = (otherSign: string): string => {
        const count = (some: readonly string[]): number =>
          some.filter((line) => !line.startsWith(otherSign)).length;
        return `${count(lines.slice(0, start)) + 1},${count(own)}`;
      };
      const body = own.map((line) =>
        line.endsWith('\n') ? line : `${line}\n\\ No newline at end of file\n`,
      );
      return `@@ -${range('+')} +${range('-')} @@\n${body.join('')}`;
    })
    .join('');
}
