// `npm run test:bad-releases`: runs a catalogue of bugs as canaries, and judges `run watch` and the repair.
import { runTool } from '../shared/run-tool.mjs';

await runTool('tests/system/bad-releases/main.js', { usesParts: (args) => !args.includes('--help') });
