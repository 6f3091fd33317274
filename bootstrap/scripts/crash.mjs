// `npm run crash`: runs the shop into every fault.
import { runTool } from '../shared/run-tool.mjs';

await runTool('tests/system/crash/main.js', {
  usesParts: (args) => !['--help', '--list', '--judge'].some((flag) => args.includes(flag)),
});
