// npm's `prepare` script: builds before `npm pack` and before an installation from git, so that the package needs no build.
import { existsSync, realpathSync } from 'node:fs';
import { join } from 'node:path';

import { requireNode } from '../shared/node-version.mjs';

requireNode();
const { newProgress } = await import('../shared/progress.mjs');
const { root } = await import('../shared/folders.mjs');
const { Failure, tell } = await import('../shared/run-command.mjs');
const { setUp } = await import('../build/set-up.mjs');
const { writePackageTypes } = await import('../build/package-types.mjs');

// In a global installation from git, npm passes `--global` on to its temporary clone. That links the clone into the
// folder which npm is filling at the same time, and both end with errors that explain nothing.
const isTemporaryClone = process.env._PACOTE_NO_PREPARE_ !== undefined;
const globalFolder = join(process.env.npm_config_global_prefix ?? '', 'lib/node_modules/tristate-shop');
if (isTemporaryClone && existsSync(globalFolder) && realpathSync(globalFolder) === root) {
  const fix = 'npm install --global "./$(npm pack --silent --allow-git=all GIT_URL)"';
  tell(new Failure(`npm cannot build a global package from git in one step. Use:\n  ${fix}`));
}

/** The set-up itself runs `npm ci`, and a command that `npx` starts does its own set-up. */
const isLeftToCaller = ['ci', 'exec'].includes(process.env.npm_command);

async function buildPackage() {
  // Scripts read the name of the tarball from the standard output of `npm pack`.
  const progress = newProgress({ stream: process.stderr });
  await setUp(progress);
  await progress.step('types of the package', writePackageTypes);
}

if (!isLeftToCaller) await buildPackage().catch(tell);
