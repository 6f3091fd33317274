// `npm run record-talks`: records the runs on which the built-in talks fall back.
import { runTool } from '../shared/run-tool.mjs';

await runTool('bench/record-talks.js', { usesParts: (args) => !args.includes('--help') });
