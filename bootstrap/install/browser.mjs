// The browser for the tests of the console. Ubuntu's Chromium is a snap, which cannot read the temporary folders of
// the tests, and does not start in WSL without systemd. There, Playwright's own build takes its place.
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { createRequire } from 'node:module';
import { basename, join } from 'node:path';

import { findProgram } from './find-program.mjs';
import { root } from '../shared/folders.mjs';
import { Failure } from '../shared/run-command.mjs';

const NAMES = ['chromium', 'chromium-browser', 'google-chrome', 'google-chrome-stable'];
const MAC_BROWSERS = ['Chromium', 'Google Chrome'].map(
  (name) => `/Applications/${name}.app/Contents/MacOS/${name}`,
);
const MAX_SCRIPT_BYTES = 64 * 1024;

/** @returns {string | undefined} the absolute path of Chromium or Chrome */
export function findBrowser() {
  const installed = [...NAMES.flatMap((name) => findProgram(name) ?? []), ...MAC_BROWSERS];
  return installed.find((path) => existsSync(path) && !isSnap(path)) ?? findPlaywrightBrowser();
}

/**
 * A snap is a link to the program `snap`, or a script that starts such a link.
 * @param {string} path
 */
function isSnap(path) {
  if (basename(realpathSync(path)) === 'snap') return true;
  return statSync(path).size < MAX_SCRIPT_BYTES && readFileSync(path, 'utf8').includes('/snap/bin/');
}

/** @returns {string | undefined} */
function findPlaywrightBrowser() {
  const path = createRequire(import.meta.url)('playwright-core').chromium.executablePath();
  return existsSync(path) ? path : undefined;
}

/** @param {import('../shared/progress.mjs').Progress} progress */
export function preferBrowserWithoutSnap(progress) {
  const isUbuntu =
    existsSync('/etc/os-release') && /^ID=ubuntu$/m.test(readFileSync('/etc/os-release', 'utf8'));
  if (!isUbuntu || findBrowser() !== undefined) return;
  const args = ['install', '--with-deps', '--no-shell', 'chromium'];
  const shown = `npx playwright-core ${args.join(' ')}`;
  progress.line(`Ubuntu's Chromium is a snap, so the tests install their own: ${shown}`);
  // Playwright installs libraries with sudo, which may ask for a password.
  const { status } = spawnSync(join(root, 'node_modules/.bin/playwright-core'), args, { stdio: 'inherit' });
  if (status !== 0) throw new Failure(`chromium is missing. Install with:\n  ${shown}`);
}
