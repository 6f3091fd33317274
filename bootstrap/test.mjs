// `npm test`: the quick suites, or any suite whose path matches a pattern.
import { quietReport, runJest, selectSuites, setUpTests } from './shared/jest.mjs';
import { namesPath, selectsSuites, toSourcePath } from './shared/test-paths.mjs';

await setUpTests();
const args = process.argv.slice(2).map(toSourcePath);
const hasPath = namesPath(args);
// A test that is asked for by its path runs, also when it is one on demand.
if (hasPath) process.env.TRISTATE_TESTS = 'all';
const suites = hasPath || selectsSuites(args) ? [] : await selectSuites('test');
// Many quick suites wait for a timer or for PostgreSQL, so two workers would leave a third of two cores idle.
const ofWholeRun = args.length === 0 ? [...quietReport, '--maxWorkers=3'] : [];
process.exitCode = await runJest([...args, ...suites, ...ofWholeRun]);
