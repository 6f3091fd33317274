import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';

import { hashFiles, readStamp, root } from '../shared/folders.mjs';
import { runCommand } from '../shared/run-command.mjs';

export const PACKAGES_STAMP = 'node_modules/.tristate-packages';

/** The options from `--include` on override what NODE_ENV or an outer npm passes down, as in `npm install --global .`. */
const INSTALL_OPTIONS = [
  '--loglevel=error',
  '--no-audit',
  '--no-fund',
  '--include=dev',
  '--include=optional',
  // Nest, ioredis and pg are peer dependencies.
  '--include=peer',
  '--no-legacy-peer-deps',
  '--no-global',
  '--location=project',
  '--no-dry-run',
];

/** The development packages that neither the build nor the shop needs. They take more than half of an installation's time. */
export const CHECK_PACKAGES = [
  '@jest/globals',
  '@nestjs/testing',
  '@typescript/typescript6',
  'axe-core',
  'class-transformer',
  'class-validator',
  'fast-check',
  'jest',
  'openapi-fetch',
  'openapi-typescript',
  'oxfmt',
  'oxlint',
  'oxlint-tsgolint',
  'playwright-core',
];

/** With `isForShop`, the first installation omits `CHECK_PACKAGES`. The next call without that option adds them. */
export function findPackagesWork({ isForShop = false } = {}) {
  const lock = readFileSync(join(root, 'package-lock.json'), 'utf8');
  const wanted = hashFiles(['package-lock.json'], `${process.platform}-${process.arch}`);
  const withoutChecks = `${wanted} without the packages for checks`;
  const stamp = readStamp(PACKAGES_STAMP);
  if (stamp === wanted || (isForShop && stamp === withoutChecks)) return undefined;
  const done = (text = wanted) => writeFileSync(join(root, PACKAGES_STAMP), text);
  if (installedMatches(JSON.parse(lock))) {
    done();
    return undefined;
  }
  // `npm ci` would first remove the packages of a running shop.
  const command = stamp === withoutChecks ? ['install', '--no-save', '--ignore-scripts'] : ['ci'];
  return async (report) => {
    report(`npm ${command[0]}`);
    if (await installFromTarballUrls(JSON.parse(lock), isForShop ? CHECK_PACKAGES : []))
      return done(isForShop ? withoutChecks : wanted);
    // An interruption can leave a part of a package, which only `npm ci` replaces.
    rmSync(join(root, PACKAGES_STAMP), { force: true });
    await runCommand('npm', [...command, ...INSTALL_OPTIONS], { cwd: root });
    done();
  };
}

/**
 * A shortcut for the first installation. The lock file names no registry, so `npm ci` would download the list of all
 * versions of each package, only to find its tarball. This function runs `npm ci` on a copy of the lock file that has
 * the usual tarball URLs of the user's registry. npm still checks each tarball against the hash in the lock file.
 * @param {{ packages: Record<string, { name?: string, version: string, resolved?: string }> }} lock
 * @param {string[]} omitted development packages
 * @returns {Promise<boolean>} false if the shortcut does not apply or has failed, as with a registry that has other URLs
 */
async function installFromTarballUrls(lock, omitted) {
  const packages = Object.entries(lock.packages).filter(([path]) => path !== '');
  // The copy would not see the settings that a user has added to .npmrc.
  const hasOwnSettings = /^(?!#|audit=false|\s*$)/m.test(readStamp('.npmrc'));
  if (hasOwnSettings || existsSync(join(root, 'node_modules'))) return false;
  if (packages.some(([, { resolved }]) => resolved !== undefined)) return false;
  const cwd = join(root, 'dist/.packages');
  try {
    const registry = (await runCommand('npm', ['config', 'get', 'registry', '--loglevel=error'])).trim();
    for (const [path, entry] of packages) {
      const name = entry.name ?? path.split('node_modules/').at(-1);
      entry.resolved = `${registry.replace(/\/$/, '')}/${name}/-/${basename(name)}-${entry.version}.tgz`;
    }
    const manifest = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
    for (const name of omitted) delete manifest.devDependencies[name];
    mkdirSync(cwd, { recursive: true });
    writeFileSync(join(cwd, 'package.json'), JSON.stringify({ ...manifest, scripts: {} }));
    writeFileSync(join(cwd, 'package-lock.json'), JSON.stringify(lock));
    await runCommand('npm', ['ci', ...INSTALL_OPTIONS], { cwd });
    renameSync(join(cwd, 'node_modules'), join(root, 'node_modules'));
    return true;
  } catch {
    return false;
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
}

/** True when npm itself has installed just what the lock file names, for example by hand with `npm ci`. */
function installedMatches(lock) {
  const path = join(root, 'node_modules/.package-lock.json');
  if (!existsSync(path)) return false;
  const installed = JSON.parse(readFileSync(path, 'utf8')).packages;
  for (const [name, wanted] of Object.entries(lock.packages)) {
    if (name === '') continue;
    const found = installed[name];
    if (found ? found.version !== wanted.version : !wanted.optional) return false;
  }
  return true;
}
