// Builds for a process that holds the lock of the set-up, and goes on to run a shop.
import { tell } from '../shared/run-command.mjs';
import { deferBuildGarbageCollection, findBuildWork } from './set-up.mjs';

deferBuildGarbageCollection();
await findBuildWork()?.().catch(tell);
