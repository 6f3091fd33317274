// `npm run test:all`: all tests, as units that can be listed, resumed and sharded.
import { runTool } from '../shared/run-tool.mjs';

await runTool('tests/support/test-all/main.js', { usesParts: () => false });
