import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { hashFiles, listFiles } from '#bootstrap/shared/folders.mjs';
import { withImports } from '#bootstrap/build/imports.mjs';
import { root } from '../../system/chart/tools.js';
import type { Engine } from './engine.js';
import { run } from './run.js';

/** Added to the 230 MB of the official base image, this keeps the image below 350 MB. */
const maxOwnMegabytes = 100;

/** Files that only the complete build tests, which installs all packages inside the container. */
const buildFiles = [
  'Dockerfile',
  'package-lock.json',
  ...listFiles('bootstrap', '.yaml'),
  ...withImports(['bootstrap/build.mjs', 'bootstrap/build/image.mjs']),
];
/** Hash of the files with which the complete build has passed. It is committed, so that each version is built once. */
const builtVersion = path.join(root, 'tests/all/containers/complete-build.txt');

/** Whether the complete build has passed since its files changed. */
export function isCompleteBuildDone(): boolean {
  return readFileSync(builtVersion, 'utf8').trim() === hashFiles(buildFiles);
}

export function recordCompleteBuild(): void {
  writeFileSync(builtVersion, `${hashFiles(buildFiles)}\n`);
}

/** The Dockerfile without its build stage: it copies the existing output. */
function dockerfileForOutput(checkout: string): string {
  const complete = readFileSync(path.join(checkout, 'Dockerfile'), 'utf8');
  const shortened = complete
    .replace(/^FROM .* AS build\n[^]*?(?=^FROM )/m, '')
    .replace('--from=build /app/dist/image', 'dist/image')
    // The engine has only the present base image, which also runs an earlier release.
    .replaceAll(/node:\d+-\w+-slim/g, 'node:26-trixie-slim');
  assert.ok(!shortened.includes('build.mjs') && shortened.includes('COPY dist/image'));
  return shortened;
}

/** Fills a folder with a build context that takes the output of the last build. @returns the folder */
export function writeOutputContext(context: string, checkout = root): string {
  execFileSync(process.execPath, ['bootstrap/build/image.mjs'], { cwd: checkout });
  for (const file of ['package.json', 'package-lock.json', 'dist/image'])
    cpSync(path.join(checkout, file), path.join(context, file), { recursive: true });
  writeFileSync(path.join(context, 'Dockerfile'), dockerfileForOutput(checkout));
  return context;
}

/** Packs the output of the last build into the image, without building it again. */
export function buildFromOutput(
  { environment }: Pick<Engine, 'environment'>,
  image: string,
  checkout = root,
): void {
  const context = mkdtempSync(path.join(tmpdir(), 'tristate-image-'));
  try {
    writeOutputContext(context, checkout);
    run('docker', ['build', '--quiet', '--network=host', '--tag', image, context], environment);
  } finally {
    rmSync(context, { recursive: true, force: true });
  }
}

export function requireSmall({ environment }: Engine, image: string): void {
  const size = (name: string): number =>
    Number(run('docker', ['image', 'inspect', '--format', '{{.Size}}', name], environment)) / 1e6;
  const own = Math.round(size(image) - size('node:26-trixie-slim'));
  if (own > maxOwnMegabytes) throw new Error(`it adds ${own} MB to its base, above ${maxOwnMegabytes} MB`);
}
