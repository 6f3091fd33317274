// `npm run test:package`: installs the package outside the checkout, and uses it as a user without root.
import { runTool } from '../shared/run-tool.mjs';

await runTool('tests/all/package/main.js', { usesParts: (args) => !args.includes('--help') });
