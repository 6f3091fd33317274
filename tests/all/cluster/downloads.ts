// Everything that needs a way out. It runs before the engine starts, and fills a cache that all checkouts share.
import { execFileSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { cpSync, existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { Failure } from '#client/failure.js';
import { root } from '../../system/chart/tools.js';
import { buildRelease } from '../../system/releases/build-release.js';
import { lastRelease } from '../../system/releases/read-surface.js';
import { engineFolder } from '../containers/engine.js';
import { installPackages, run, works } from '../containers/run.js';

export const cacheFolder = path.join(engineFolder, 'kind');

const probeMs = 30_000;

/** Runs `work`, unless it has already succeeded for this version of its inputs. */
export function unlessCached(name: string, version: string, work: () => void): void {
  const stamp = path.join(cacheFolder, `${name}.stamp`);
  if (existsSync(stamp) && readFileSync(stamp, 'utf8') === version) return;
  rmSync(stamp, { force: true });
  work();
  writeFileSync(stamp, version);
}

/** @param lock the descriptor of the cache's lock, which a download keeps if it outlives an interrupted test */
export function downloadPrograms(lock: number): void {
  requireProgram('mmdebstrap');
  requireProgram('ip', 'iproute2');
  requireProgram('ps', 'procps');
  const parts = ['programs', 'helm-3', 'engine', 'node', 'nodejs', 'servers'];
  execFileSync(path.join(root, 'tests/all/cluster/engine/download.sh'), [cacheFolder, ...parts], {
    stdio: ['ignore', 'inherit', 'inherit', lock],
  });
}

/** Builds the last release, which installs packages of its own. The build stays for later runs. @returns its folder */
export function provideLastRelease(): string {
  return buildRelease(lastRelease, process.env['TRISTATE_RELEASES'] ?? path.join(engineFolder, 'releases'));
}

/** @returns the folder from which npm-server serves the packages of this checkout */
export function downloadNpmPackages(name: string, checkout: string): string {
  const folder = path.join(cacheFolder, name);
  unlessCached(name, hash('sha256', readFileSync(path.join(checkout, 'package-lock.json'))), () => {
    for (const file of ['package.json', 'package-lock.json'])
      cpSync(path.join(checkout, file), path.join(folder, file));
    const options = ['--include=dev', '--ignore-scripts', '--no-audit', '--no-fund', '--loglevel=error'];
    run('npm', ['ci', ...options, '--prefix', folder, '--cache', path.join(folder, 'cache')]);
    rmSync(path.join(folder, 'node_modules'), { recursive: true });
  });
  return folder;
}

/**
 * Pulls the official images into archives, which needs no engine.
 * @returns false if the registry does not offer one of them
 */
export function pullOfficialImages(): boolean {
  const folder = path.join(cacheFolder, 'official');
  mkdirSync(folder, { recursive: true });
  const version = run(path.join(cacheFolder, 'programs/bin/kubeadm'), [
    'version',
    '--output',
    'short',
  ]).trim();
  for (const image of [
    `kindest/node:${version}`,
    'node:26-trixie-slim',
    'postgres:18',
    'redis:8',
    'nginx:1.30',
  ]) {
    const archive = path.join(folder, `${image.replaceAll(/[/:]/g, '-')}.tar`);
    if (existsSync(archive)) continue;
    requireProgram('skopeo');
    if (!works('skopeo', ['inspect', '--raw', `docker://${image}`], {}, probeMs)) return false;
    process.stdout.write(`Pulling ${image}, for this and later runs.\n`);
    const partial = `${archive}.partial`;
    rmSync(partial, { force: true });
    run('skopeo', ['copy', '--quiet', `docker://${image}`, `docker-archive:${partial}:${image}`]);
    renameSync(partial, archive);
  }
  return true;
}

function requireProgram(program: string, debianPackage = program): void {
  if (works('which', [program]) || installPackages(debianPackage)) return;
  throw new Failure(`The test needs ${program}, and apt could not install the package ${debianPackage}.`);
}
