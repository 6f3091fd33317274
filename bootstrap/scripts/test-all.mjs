// `npm run test:all`: the gate, which a release must pass.
import { runTool } from '../shared/run-tool.mjs';

await runTool('tests/support/test-all/main.js', { usesParts: () => false });
