import { mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { constants, gzipSync } from 'node:zlib';
import { build } from 'esbuild';

import { root } from './folders.mjs';

const source = 'tools/console/page';
const target = 'dist/console';

/**
 * Bundles the browser code of the console into dist/console/. Each file has a hash in its name, so that browsers can keep it
 * forever, and is compressed once.
 */
export async function bundlePage() {
  const next = `${target}-next`;
  rmSync(join(root, next), { recursive: true, force: true });
  mkdirSync(join(root, next, 'assets'), { recursive: true });
  const { outputFiles, metafile } = await build({
    absWorkingDir: root,
    entryPoints: { page: `${source}/main.tsx`, style: `${source}/page.css`, icon: `${source}/icon.svg` },
    outdir: `${next}/assets`,
    entryNames: '[name]-[hash]',
    chunkNames: '[name]-[hash]',
    assetNames: '[name]-[hash]',
    bundle: true,
    splitting: true,
    minify: true,
    format: 'esm',
    target: ['es2023', 'chrome120', 'firefox121', 'safari17'],
    jsx: 'automatic',
    jsxImportSource: 'preact',
    loader: { '.woff2': 'file', '.svg': 'copy' },
    metafile: true,
    write: false,
    logLevel: 'silent',
  });
  for (const { path, contents } of outputFiles)
    writeFileSync(`${path}.gz`, gzipSync(contents, { level: constants.Z_BEST_COMPRESSION }));
  const names = Object.keys(metafile.outputs).map((path) => basename(path));
  writeFileSync(join(root, next, 'index.html'), pageWith(names));
  rmSync(join(root, target), { recursive: true, force: true });
  renameSync(join(root, next), join(root, target));
}

/** Fills in the names of the files that the page loads first. */
function pageWith(names) {
  const find = (pattern) => `/assets/${names.find((name) => pattern.test(name))}`;
  return readFileSync(join(root, source, 'index.html'), 'utf8')
    .replace('%SCRIPT%', find(/^page-.*\.js$/))
    .replace('%STYLE%', find(/^style-.*\.css$/))
    .replace('%FONT%', find(/\.woff2$/))
    .replace('%ICON%', find(/^icon-.*\.svg$/));
}
