import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll } from '@jest/globals';
import type * as ts from 'typescript/ast';
import { API } from 'typescript/sync';

/** File of the repository: its path from the root, with slashes, and its content. */
export interface TextFile {
  path: string;
  text: string;
}

export interface SourceFile extends TextFile {
  tree: ts.SourceFile;
}

/** Violation of a rule. The message contains the fix. */
export interface Finding {
  path: string;
  line: number;
  message: string;
}

const SOURCE_NAME = /\.(?:ts|tsx|mts|js|mjs)$/;
const SOURCE_FOLDERS = ['bootstrap/', 'packages/', 'services/', 'tools/', 'bench/', 'examples/', 'tests/'];
const BINARY_NAME = /\.(?:png|jpe?g|gif|ico|zip|gz|woff2?)$/;

/** All files that are tracked, or would be by `git add`. Pictures and archives count as empty texts. */
export function readTextFiles(root: string): TextFile[] {
  // A checkout may belong to another user than that of the test, for example in a container.
  const listing = ['-c', 'safe.directory=*', 'ls-files', '-z', '--cached', '--others', '--exclude-standard'];
  const names = execFileSync('git', listing, { cwd: root, encoding: 'utf8' }).split('\0');
  return [...new Set(names)]
    .filter((name) => name !== '' && existsSync(path.join(root, name)))
    .map((name) => ({
      path: name,
      text: BINARY_NAME.test(name) ? '' : readFileSync(path.join(root, name), 'utf8'),
    }));
}

/** Source files in TypeScript or JavaScript, without the settings of tools. */
export function sourcesAmong(files: TextFile[]): SourceFile[] {
  return files
    .filter(
      (file) => SOURCE_NAME.test(file.path) && SOURCE_FOLDERS.some((folder) => file.path.startsWith(folder)),
    )
    .map((file) => parseSource(file.path, file.text));
}

/** A child process. The first parse of a suite starts it. */
let compiler: API | undefined;
afterAll(() => compiler?.close());

export function parseSource(name: string, text: string): SourceFile {
  compiler ??= new API();
  return { path: name, text, tree: compiler.createSourceFile(name, text).sourceFile };
}

export function isTest(name: string): boolean {
  return /\.(test|spec|e2e-spec)\.ts$/.test(name) || /^(tests|bench)\//.test(name);
}

export function lineOf(source: SourceFile, node: ts.Node): number {
  return source.tree.getLineAndCharacterOfPosition(node.getStart(source.tree)).line + 1;
}

/** Calls `visit` for every node of the file, parents before their children. */
export function walk(source: SourceFile, visit: (node: ts.Node) => void): void {
  const enter = (node: ts.Node): void => {
    visit(node);
    node.forEachChild(enter);
  };
  enter(source.tree);
}

export function format(finding: Finding): string {
  return `${finding.path}:${finding.line} ${finding.message}`;
}
