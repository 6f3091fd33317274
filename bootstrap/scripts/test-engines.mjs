// `npm run test:engines`: the shop on Patroni, Redis Sentinel and etcd, through their failovers.
import { runTool } from '../shared/run-tool.mjs';

await runTool('tests/all/engines/main.js', { usesParts: (args) => !args.includes('--help') });
