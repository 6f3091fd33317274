// Runs after the launcher of a shop with machines has been killed. Its processes then run on without a limit.
import { releaseLeftOvers } from './left-overs.js';
import { describeFolder } from '../state/state-folder.js';

const [path = '', id = '', cgroup] = process.argv.slice(2);
releaseLeftOvers(describeFolder(path, id), cgroup);
