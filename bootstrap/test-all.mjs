// `npm run test:all`: also the tests on demand, which take minutes and find little that the others miss.
import { runJest, selectSuites, setUpTests } from './jest.mjs';

process.env.TRISTATE_TESTS = 'all';
await import('./lint.mjs');
await setUpTests();
const suites = await selectSuites('test', 'test:system');
if ((await runJest([...process.argv.slice(2), ...suites])) !== 0) process.exitCode = 1;
process.argv.push('--all');
await import('./test-package.mjs');
await import('./test-containers.mjs');
process.argv.splice(2);
await import('./test-mutations.mjs');
