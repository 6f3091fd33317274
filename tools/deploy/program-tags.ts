// One image holds all programs, under one tag for each program. A program's tag is a hash of everything that the program
// runs, so Kubernetes replaces its pods only if the program has changed.
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { listFiles } from '#bootstrap/shared/folders.mjs';
import { listConsoleFiles } from '#bootstrap/build/image-files.mjs';
import { withImports } from '#bootstrap/build/imports.mjs';
import { isBundled, listMainModules, listOwnFiles } from '#bootstrap/build/programs.mjs';
import { repositoryRoot } from '#launcher/repository.js';

/** The hash of each file of an image, by its path. */
export type FileHashes = Readonly<Record<string, string>>;

export interface Tags {
  /** Covers the whole image. Jobs use this tag, and so does a service whose program is the path of a JavaScript file. */
  readonly tree: string;
  /** By the name of the program. */
  readonly programs: Readonly<Record<string, string>>;
}

/** Returns placeholders, with which Helm can render the chart while the code is still being compiled. */
export function pendingTags(): Tags {
  const mains = ['services', 'examples'].flatMap((folder) => listFiles(folder, 'main.ts'));
  const names = ['console', 'traffic', ...mains.map((main) => basename(dirname(main)))];
  return {
    tree: 'tree-HASH',
    programs: Object.fromEntries(names.map((name) => [name, `tree-HASH.${name}`])),
  };
}

/** Replaces the placeholders of `pendingTags`. */
export const fillInTags = (manifest: string, { tree, programs }: Tags): string =>
  manifest.replaceAll(/tree-HASH(?:\.([\w.-]+))?/g, (_, name: string) => programs[name] ?? tree);

const bundles = 'dist/bundle/services';
const hashLength = 12;

export const shortHash = (content: unknown): string =>
  createHash('sha256').update(JSON.stringify(content)).digest('hex').slice(0, hashLength);

/** @param base identifies the base image, the Dockerfile and the packages */
export function tagPrograms(files: FileHashes, base: string): Tags {
  const paths = Object.keys(files).sort();
  const filesByProgram = listProgramFiles(paths);
  const assigned = new Set([...filesByProgram.values()].flat());
  // A file without a known reader counts for every program, because a needless restart is better than outdated code.
  const ofAll = paths.filter((path) => !assigned.has(path) && !path.startsWith(bundles));
  const tagOf = (own: readonly string[]): string =>
    `tree-${shortHash([base, own.map((path) => files[path])])}`;
  const programs = [...filesByProgram].map(([name, own]) => [name, tagOf([...ofAll, ...own])] as const);
  return { tree: tagOf(paths), programs: Object.fromEntries(programs) };
}

/** Returns the files of the image that each program runs or reads. A bundle's entry file has a hash of its modules. */
function listProgramFiles(paths: readonly string[]): Map<string, string[]> {
  const loader = [...withImports(['bootstrap/build/code-cache.mjs']), 'bootstrap/build/bundle.mjs'];
  const entryOf = (name: string): string => `${bundles}/${name}/main.js`;
  const filesByProgram = new Map([
    // The console's labs start members of the store.
    ['console', [entryOf('console'), entryOf('store'), ...listConsoleFiles()]],
    ['traffic', withImports(['dist/tools/load/traffic/main.js'])],
  ]);
  // A module names the folder of its migrations, or the file with the API's description.
  const data = paths.filter((path) => path.endsWith('.sql') || path === 'dist/openapi.json');
  const dataByModule = new Map<string, string[]>();
  const listNamedData = (module: string): string[] => {
    if (!dataByModule.has(module)) {
      const code = readFileSync(join(repositoryRoot, module), 'latin1');
      dataByModule.set(
        module,
        data.filter((path) => code.includes(path.endsWith('.sql') ? dirname(path) : '../openapi.json')),
      );
    }
    return dataByModule.get(module) ?? [];
  };
  for (const main of listMainModules()) {
    const named = new Set(withImports([main]).flatMap(listNamedData));
    const name = basename(dirname(main));
    filesByProgram.set(name, [
      entryOf(name),
      ...loader,
      ...named,
      ...(isBundled(main) ? [] : listOwnFiles(main)),
    ]);
  }
  return filesByProgram;
}
