import { requireNode } from './shared/node-version.mjs';

requireNode();
const { newProgress } = await import('./shared/progress.mjs');
const { tell } = await import('./shared/run-command.mjs');
const { deferBuildGarbageCollection, setUp } = await import('./build/set-up.mjs');

deferBuildGarbageCollection();
const isPaced = process.argv.includes('--paced');
await setUp(newProgress(), { verbose: true, buildsApart: isPaced, isPaced }).catch(tell);
