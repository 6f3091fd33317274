import { spawnSync } from 'node:child_process';
import {
  mkdirSync,
  readFileSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { beforeEach, describe, expect, it } from '@jest/globals';
import { listFiles, readVersion } from '#bootstrap/shared/folders.mjs';
import { repositoryRoot } from '#launcher/repository.js';
import { newTempFolder } from '../../support/run/temp-folder.js';

let folder: string;
let cacheFile: string;

beforeEach(() => {
  folder = newTempFolder();
  cacheFile = join(folder, 'cache/program.bin');
});

function node(args: string[], cache = join(folder, 'cache')): { stdout: string; stderr: string } {
  return spawnSync(process.execPath, args, { encoding: 'utf8', env: { TRISTATE_CODE_CACHE: cache } });
}

/** Runs a script in the form of a bundle, whose program has this body. @returns all that it prints */
function runProgram(body: string, flags: string[] = [], cache?: string): string {
  const loader = pathToFileURL(join(repositoryRoot, 'bootstrap/build/code-cache.mjs')).href;
  const entry = `import { runBundled } from '${loader}'; await runBundled(import.meta, './script.cjs', 'program');`;
  writeFileSync(join(folder, 'main.mjs'), entry);
  writeFileSync(join(folder, 'script.cjs'), `(function (all, require) { all.program = () => { ${body} }; })`);
  const { stdout, stderr } = node([...flags, join(folder, 'main.mjs')], cache);
  return `${stdout}${stderr}`.trim();
}

/** Each write replaces the file, so an unchanged inode shows that V8 has accepted the cache. */
const inode = (): number => statSync(cacheFile).ino;

describe('the code cache', () => {
  it('is written once, and accepted under any limits of the heap, which stay in force', () => {
    const body = "console.log(require('node:v8').getHeapStatistics().heap_size_limit < 2 ** 27)";
    expect(runProgram(body)).toBe('false');
    const first = inode();
    const limits = ['--max-old-space-size=64', '--max-semi-space-size=1', '--initial-old-space-size=48'];
    expect(runProgram(body, limits)).toBe('true');
    expect(inode()).toBe(first);
  });

  it('is borrowed from another program of the same script', () => {
    // A cache has the bytecode of all functions that have run, so its size shows a function that only the lender ran.
    const statements = 'globalThis.count++;'.repeat(5_000);
    const body = `function long() { ${statements} } if (process.title === 'lender') long();`;
    runProgram(body);
    const aloneBytes = statSync(cacheFile).size;
    rmSync(cacheFile);
    runProgram(body, ['--title=lender']);
    renameSync(cacheFile, join(folder, 'cache/lender.bin'));
    expect(runProgram(body)).toBe('');
    expect(statSync(cacheFile).size).toBeGreaterThan(aloneBytes + 5_000);
  });

  it('is not used for a changed source of the same length, which V8 would accept', () => {
    expect(runProgram('console.log("old")')).toBe('old');
    expect(runProgram('console.log("new")')).toBe('new');
  });

  it.each<[string, (file: Buffer) => Buffer]>([
    ['is empty', () => Buffer.alloc(0)],
    ['is cut off', (file) => file.subarray(0, file.length >> 1)],
    ['has damaged bytecode', (file) => file.fill(0xff, 64)],
  ])('is replaced if it %s', (_, damage) => {
    runProgram('console.log("ran")');
    writeFileSync(cacheFile, damage(readFileSync(cacheFile)));
    const damaged = inode();
    expect(runProgram('console.log("ran")')).toBe('ran');
    expect(inode()).not.toBe(damaged);
  });

  it.each([
    ['version', "Object.defineProperty(process, 'version', { value: 'v20.0.0' })"],
    ['version of V8', "Object.defineProperty(process.versions, 'v8', { value: '1.0-node.1' })"],
    ['architecture', "Object.defineProperty(process, 'arch', { value: 'other' })"],
    ['executable of the same version', "process.execPath = '/bin/sh'"],
  ])('is replaced if a Node with another %s has written it, although V8 would accept it', (_, imitation) => {
    runProgram('console.log("ran")', ['--import', `data:text/javascript,${imitation}`]);
    const ofOtherNode = inode();
    expect(runProgram('console.log("ran")')).toBe('ran');
    expect(inode()).not.toBe(ofOtherNode);
    expect(readdirSync(join(folder, 'cache'))).toEqual(['program.bin']);
  });

  it('loses the temporary file of a killed writer, and no other file', () => {
    mkdirSync(join(folder, 'cache'));
    for (const name of ['killed.bin.1', 'other.bin', 'writing.bin.2']) {
      const path = join(folder, 'cache', name);
      const writtenAt = name.startsWith('writing') ? new Date(Date.now() + 3_600_000) : new Date(0);
      writeFileSync(path, '');
      utimesSync(path, writtenAt, writtenAt);
    }
    runProgram('');
    expect(readdirSync(join(folder, 'cache'))).toEqual(['other.bin', 'program.bin', 'writing.bin.2']);
  });

  it('is replaced if V8 rejects it, as under other flags', () => {
    runProgram('console.log("ran")', ['--no-opt']);
    const rejected = inode();
    expect(runProgram('console.log("ran")')).toBe('ran');
    expect(inode()).not.toBe(rejected);
  });

  it('is left out, without a word, if its folder cannot be written', () => {
    expect(runProgram('console.log("ran")', [], join(folder, 'main.mjs/cache'))).toBe('ran');
  });

  it('is not written after a failed start, which has compiled only a part', () => {
    runProgram('process.exitCode = 1');
    expect(readdirSync(folder)).not.toContain('cache');
  });

  it('is filled for the image, without a configuration', () => {
    node([join(repositoryRoot, 'bootstrap/build/fill-code-cache.mjs')]);
    expect(readdirSync(join(folder, 'cache'))).toEqual(
      expect.arrayContaining(['order-main.bin', 'monolith-main.bin', 'store-main.bin']),
    );
  }, 120_000);
});

describe('the bundles', () => {
  it('are in ASCII, which halves the memory for their text', () => {
    const scripts = listFiles('dist/bundle', '.cjs');
    expect(scripts).toContain('dist/bundle/services/shared/services.cjs');
    const hasOthers = (path: string): boolean =>
      /\P{ASCII}/u.test(readFileSync(join(repositoryRoot, path), 'utf8'));
    expect(scripts.filter(hasOthers)).toEqual([]);
  });

  it('lead stack traces to the sources with --enable-source-maps', () => {
    const failingOutput =
      'data:text/javascript,process.stdout.write = () => { throw new Error("no output") }';
    const args = [join(repositoryRoot, 'bootstrap/cli.mjs'), '--version'];
    expect(node(args).stdout.trim()).toBe(readVersion());
    const { stderr } = node(['--enable-source-maps', '--import', failingOutput, ...args]);
    expect(stderr).toMatch(/commander\/lib\/command\.js:\d+/);
  });
});
