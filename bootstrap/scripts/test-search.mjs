// `npm run test:search`: spends a budget of minutes on new seeds, and on the tests that the gate omits.
import { runTool } from '../shared/run-tool.mjs';

await runTool('tests/support/test-all/search.js', { usesParts: () => false });
