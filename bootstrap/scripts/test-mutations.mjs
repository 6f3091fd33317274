// `npm run test:mutations`: puts known bugs back, one at a time, and runs the suites that must find them.
import { ensureChartTools } from '../install/chart-tools.mjs';
import { newProgress } from '../shared/progress.mjs';
import { runTool } from '../shared/run-tool.mjs';

await ensureChartTools(newProgress());
await runTool('tests/system/mutations/shop/main.js', { usesParts: () => true });
