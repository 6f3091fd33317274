import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import ts from 'typescript';
import { newTempFolder } from '../../support/run/temp-folder.js';

/** The names that each module exports, by its import path. The name of a type begins with `type:`. */
export type Exports = Map<string, string[]>;

/** Reads the exports of TypeScript files. @param files the source file of each import path */
export function readExports(files: ReadonlyMap<string, string>): Exports {
  const program = ts.createProgram([...files.values()], { noResolve: true, noLib: true, types: [] });
  const checker = program.getTypeChecker();
  const namesOf = (file: string): string[] => {
    const source = program.getSourceFile(file);
    const module = source && checker.getSymbolAtLocation(source);
    const symbols = module ? checker.getExportsOfModule(module) : [];
    return symbols
      .map(({ name, declarations }) => (declarations?.every(isType) ? `type:${name}` : name))
      .sort();
  };
  return new Map([...files].map(([path, file]) => [path, namesOf(file)]));
}

function isType(node: ts.Node): boolean {
  return (
    ts.isInterfaceDeclaration(node) || ts.isTypeAliasDeclaration(node) || ts.isTypeOnlyExportDeclaration(node)
  );
}

/** Reads the exports of a release's packages and simulator from the git history. */
export function readReleasedExports(commit: string): Exports {
  const folder = newTempFolder();
  execFileSync('git', [
    'archive',
    '--output',
    join(folder, 'source.tar'),
    commit,
    'packages',
    'tools/simulator',
  ]);
  execFileSync('tar', ['-xf', 'source.tar'], { cwd: folder });
  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter(
      (file) => /(?<!\.test|-for-test|\.d)\.ts$/.test(file) && !file.startsWith('packages/former-imports/'),
    )
    .sort();
  return readExports(
    new Map(files.map((file) => [file.replace(/^\w+\/(.*)\.ts$/, '#$1.js'), join(folder, file)])),
  );
}

/** Returns the import paths in the table of `page`, which is the text of docs/reference/imports.md. */
export function listedModules(page: string): string[] {
  return page.split('\n').flatMap((line) => (line.startsWith('|') && line.match(/#[\w/-]+\.js/g)) || []);
}

/** Reads the exports of only the modules that the release's own docs/reference/imports.md lists. */
export function readListedExports(commit: string): Exports {
  // Up to 0.7.0, the page was directly in docs/.
  const page = execFileSync('git', ['ls-tree', '-r', '--name-only', commit, 'docs'], { encoding: 'utf8' })
    .split('\n')
    .find((path) => path.endsWith('/imports.md'));
  const listed = listedModules(execFileSync('git', ['show', `${commit}:${page}`], { encoding: 'utf8' }));
  return new Map([...readReleasedExports(commit)].filter(([path]) => listed.includes(path)));
}

/** Each line of this file has an import path, and the exports that the release has added to that module. */
export const importsFile = (commit: string): string => `tests/system/releases/${commit}/imports.txt`;

export function recordedExports(commits: readonly string[]): Exports {
  const recorded: Exports = new Map();
  for (const line of commits.flatMap(
    (commit) => readFileSync(importsFile(commit), 'utf8').match(/.+/g) ?? [],
  )) {
    const [path = '', ...names] = line.split(' ');
    recorded.set(path, [...(recorded.get(path) ?? []), ...names]);
  }
  return recorded;
}

/** Returns the modules and exports of `wanted` that `existing` lacks, in the format of `importsFile`. */
export function listMissing(wanted: Exports, existing: Exports): string[] {
  return [...wanted].flatMap(([path, names]) => {
    const missing = names.filter((name) => !existing.get(path)?.includes(name));
    return existing.has(path) && missing.length === 0 ? [] : [[path, ...missing].join(' ')];
  });
}
