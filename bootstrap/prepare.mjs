// npm's `prepare` script: builds before `npm pack` and before an installation from git, so that the package needs no build.
import { requireNode } from './node-version.mjs';

requireNode();
const { newProgress } = await import('./progress.mjs');
const { tell } = await import('./run-command.mjs');
const { setUp } = await import('./set-up.mjs');

/** The set-up itself runs `npm ci`, and a command that `npx` starts does its own set-up. */
const isLeftToCaller = ['ci', 'exec'].includes(process.env.npm_command);

// Scripts read the name of the tarball from the standard output of `npm pack`.
if (!isLeftToCaller) await setUp(newProgress({ stream: process.stderr })).catch(tell);
