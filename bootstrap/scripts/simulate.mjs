// `npm run simulate`: runs the simulated shop.
import { runTool } from '../shared/run-tool.mjs';

await runTool('tests/system/simulation/command/main.js', { usesParts: () => false });
