// `npm run test:containers`: the image and docker-compose.yml, where a Docker engine is present or can be started.
import { runTool } from '../shared/run-tool.mjs';

await runTool('tests/all/containers/main.js', { usesParts: () => false });
