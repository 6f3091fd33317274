import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from '@jest/globals';
import { gunzipSync } from 'node:zlib';

const folder = path.join(import.meta.dirname, '../../../console');

/** Compressed sizes. The limits hold for a first visit over a slow connection. */
const kib = 1_024;
const maxFirstViewBytes = 60 * kib;
const maxTotalBytes = 204 * kib;
/** The size limit for one simulation's code, with its protocol logic and its diagram. Only its own lab loads that code. */
const maxSimulationBytes = 18 * kib;
const maxFontBytes = 50 * kib;

const assets = readdirSync(path.join(folder, 'assets'));
const contentOf = (name: string): Buffer => readFileSync(path.join(folder, 'assets', `${name}.gz`));
const sizeOf = (names: readonly string[]): number =>
  names.reduce((sum, name) => sum + contentOf(name).length, 0);
const named = (pattern: RegExp): string[] =>
  assets.filter((name) => pattern.test(name)).map((name) => name.replace(/\.gz$/, ''));

/** A script, and all that it imports before it runs. */
function withImports(name: string, found = new Set<string>()): Set<string> {
  if (found.has(name)) return found;
  found.add(name);
  const text = gunzipSync(contentOf(name)).toString('utf8');
  for (const [, imported = ''] of text.matchAll(/(?:from|import)"\.\/([\w.-]+\.js)"/g))
    withImports(imported, found);
  return found;
}

it('keeps the first view of the page small', () => {
  const page = readFileSync(path.join(folder, 'index.html'), 'utf8');
  const first = [...page.matchAll(/\/assets\/([\w.-]+\.(?:js|css))/g)].map(([, name = '']) => name);
  expect(first).toHaveLength(2);
  const [shop = ''] = named(/^shop-screen-.*\.js/);
  const scripts = [...first.filter((name) => name.endsWith('.js')), shop];
  const loaded = new Set(scripts.flatMap((name) => [...withImports(name)]));
  expect(loaded.size).toBeGreaterThan(scripts.length);
  expect(sizeOf([...loaded, ...first.filter((name) => name.endsWith('.css'))])).toBeLessThanOrEqual(
    maxFirstViewBytes,
  );
});

it('keeps all scripts and styles small', () =>
  expect(sizeOf(named(/^(?!ring-|\w+-simulation-).*\.(js|css)\.gz$/))).toBeLessThanOrEqual(maxTotalBytes));

it('keeps the cores of each simulation small', () => {
  const cores = named(/^\w+-simulation-.*\.js\.gz$/);
  expect(cores).toHaveLength(4);
  for (const core of cores)
    expect(sizeOf([core, ...named(/^ring-.*\.js/)])).toBeLessThanOrEqual(maxSimulationBytes);
});

it('keeps the font small', () => {
  const fonts = named(/\.woff2\.gz$/);
  expect(fonts).toHaveLength(1);
  expect(sizeOf(fonts)).toBeLessThanOrEqual(maxFontBytes);
});
