// `npm run test:chart`: the chart's own tests, without a cluster and without starting anything.
import { runJest, setUpTests } from '../shared/jest.mjs';

await setUpTests({ usesParts: false });
process.exitCode = await runJest([...process.argv.slice(2), '--selectProjects=chart']);
