import { requireNode } from './node-version.mjs';

requireNode();
const { newProgress } = await import('./progress.mjs');
const { tell } = await import('./run-command.mjs');
const { setUp } = await import('./set-up.mjs');

// esbuild ends with this process, and is a third faster if it collects garbage only near this limit.
Object.assign(process.env, { GOGC: 'off', GOMEMLIMIT: '600MiB', ...process.env });
const isPaced = process.argv.includes('--paced');
await setUp(newProgress(), { verbose: true, buildsApart: isPaced, isPaced }).catch(tell);
