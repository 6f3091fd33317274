// `npm run test:system`: shops of several stages, crashes, the console in a browser, the chart, long simulations.
import { runJest, selectSuites, setUpTests } from '../shared/jest.mjs';
import { toSourcePath } from '../shared/test-paths.mjs';

await setUpTests();
const args = process.argv.slice(2).map(toSourcePath);
process.exitCode = await runJest([...args, ...(await selectSuites('test:system'))]);
