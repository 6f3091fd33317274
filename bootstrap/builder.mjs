// Builds for a process that holds the lock of the set-up, and goes on to run a shop.
import { tell } from './run-command.mjs';
import { findBuildWork } from './set-up.mjs';

// As in build.mjs, esbuild ends with this process, and needs to collect garbage only near this limit.
Object.assign(process.env, { GOGC: 'off', GOMEMLIMIT: '600MiB', ...process.env });
await findBuildWork()?.().catch(tell);
