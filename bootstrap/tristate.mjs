#!/usr/bin/env node
import { runTool } from './shared/run-tool.mjs';

if (process.argv[2] === 'store' && process.argv[3] === 'run') {
  // This process becomes the member, so that signals reach it.
  process.argv.splice(2, 2);
  await runTool('bundle/services/store/main.js', { usesParts: () => false });
} else
  await runTool('bundle/cli/main.js', {
    usesParts: (args) =>
      ['up', 'evolution', 'run', 'restore'].includes(args[0]) &&
      !args.some((arg) =>
        /^(-h|--|--(help|recorded|list|schema|check|url|kube|compose|project))(=|$)/.test(arg),
      ) &&
      !(args[0] === 'run' && args.some((arg) => /^--state(=|$)/.test(arg))) &&
      !(['run', 'restore'].includes(args[0]) && (process.env.TRISTATE_URL || process.env.TRISTATE_KUBE)),
  });
