// `npm run test:system`: shops of several stages, crashes, the console in a browser, the chart, long simulations.
import { runJest, selectSuites, setUpTests } from '../shared/jest.mjs';

await setUpTests();
process.exitCode = await runJest([...process.argv.slice(2), ...(await selectSuites('test:system'))]);
