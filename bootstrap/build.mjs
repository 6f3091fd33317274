import { requireNode } from './node-version.mjs';

requireNode();
const { newProgress } = await import('./progress.mjs');
const { tell } = await import('./run-command.mjs');
const { deferBuildGarbageCollection, setUp } = await import('./set-up.mjs');

deferBuildGarbageCollection();
const isPaced = process.argv.includes('--paced');
await setUp(newProgress(), { verbose: true, buildsApart: isPaced, isPaced }).catch(tell);
