import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { hashFiles, readStamp, root } from './folders.mjs';
import { runCommand } from './run-command.mjs';

const PACKAGES_STAMP = 'node_modules/.tristate-packages';

/** The options from `--include` on override what NODE_ENV or an outer npm passes down, as in `npm install --global .`. */
const INSTALL_OPTIONS = [
  '--loglevel=error',
  '--no-audit',
  '--no-fund',
  '--include=dev',
  '--include=optional',
  '--no-global',
  '--location=project',
  '--no-dry-run',
];

export function findPackagesWork() {
  const lock = readFileSync(join(root, 'package-lock.json'), 'utf8');
  const wanted = hashFiles(['package-lock.json'], `${process.platform}-${process.arch}`);
  if (readStamp(PACKAGES_STAMP) === wanted) return undefined;
  const done = () => writeFileSync(join(root, PACKAGES_STAMP), wanted);
  if (installedMatches(JSON.parse(lock))) {
    done();
    return undefined;
  }
  return async (report) => {
    report('npm ci');
    await runCommand('npm', ['ci', ...INSTALL_OPTIONS], { cwd: root });
    done();
  };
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
