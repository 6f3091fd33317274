// `npm run bench -- <name>`: measures.
import { runTool } from '../shared/run-tool.mjs';

await runTool('bench/main.js', { usesParts: (args) => !args.includes('--help') });
