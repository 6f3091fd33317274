// Builds for a process that holds the lock of the set-up, and goes on to run a shop.
import { tell } from './run-command.mjs';
import { findBuildWork } from './set-up.mjs';

await findBuildWork()?.().catch(tell);
