// `npm run test:cluster`: the chart on a cluster of its own, or on one of kubectl's contexts.
import { runTool } from '../shared/run-tool.mjs';

await runTool('tests/all/cluster/main.js', { usesParts: () => false });
