#!/usr/bin/env node
import { runTool } from './run-tool.mjs';

if (process.argv[2] === 'store' && process.argv[3] === 'run') {
  // This process becomes the member, so that signals reach it.
  process.argv.splice(2, 2);
  await runTool('bundle/services/store/main.js', { usesParts: () => false });
} else
  await runTool('bundle/cli/main.js', {
    usesParts: (args) =>
      ['up', 'evolution'].includes(args[0]) &&
      !args.some((arg) => ['--help', '-h', '--recorded'].includes(arg)),
  });
