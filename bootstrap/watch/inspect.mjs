// The option `--inspect SERVICE[:PORT]` of `npm run dev`.
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';

import { root } from '../shared/folders.mjs';
import { Failure } from '../shared/run-command.mjs';

const MAX_PORT = 65_535;
const USAGE = `Usage: npm run dev -- [--inspect SERVICE[:PORT]] [options of tristate up]

Starts the shop, and rebuilds and restarts what you change. --inspect opens Node's
inspector for each instance of one service, on 127.0.0.1 from port 9229 or PORT.
\`npx tristate up --help\` lists the other options, such as --stage, --values and --state.`;

/** All processes of the shop inherit NODE_OPTIONS, so each needs a port of its own, and must not wait for a debugger. */
export function useFreeInspectorPorts() {
  const option = /(?<!\S)--inspect(-brk|-wait)?(=\S+)?(?!\S)/g;
  if (!process.env.NODE_OPTIONS?.match(option)) return;
  process.env.NODE_OPTIONS = process.env.NODE_OPTIONS.replaceAll(option, '--inspect=127.0.0.1:0');
  console.log(
    'Each instance opens its inspector on a free port, which its log names. --inspect SERVICE has fixed ports.',
  );
}

/** With `--help`, prints the usage and exits. @param {string[]} typed the arguments of `npm run dev` */
export function explainIfAsked(typed) {
  if (!typed.includes('--help') && !typed.includes('-h')) return;
  console.log(USAGE);
  process.exit(0);
}

/**
 * Checks the option. Only the launcher probes the ports, because it first has to end the
 * processes that an interrupted run has left.
 * @param {string[]} typed the arguments of `npm run dev`
 * @returns {Promise<{ args: string[], env?: object }>} the arguments and further variables for `tristate up`
 */
export async function prepareInspector(typed) {
  const words = typed.flatMap((word) => (word.startsWith('--inspect=') ? word.split('=') : word));
  const index = words.indexOf('--inspect');
  if (index < 0) return { args: typed };
  const args = words.toSpliced(index, 2);
  const [, service, firstPort = '9229'] = /^(\w[\w-]*)(?::(\d+))?$/.exec(words[index + 1] ?? '') ?? [];
  if (service === undefined || Number(firstPort) < 1024 || args.includes('--inspect'))
    throw new Failure(
      'Name one service, and optionally a port from 1024: --inspect order, or --inspect order:9300.',
    );
  if (Number(firstPort) + countInstances(service, args) - 1 > MAX_PORT)
    throw new Failure(
      `The inspector cannot use port ${firstPort}, because each instance needs a port, and ports end at ${MAX_PORT}. ` +
        `Choose a lower port: --inspect ${service}:PORT.`,
    );
  return { args, env: { TRISTATE_INSPECT: `${service}:${firstPort}` } };
}

function countInstances(service, args) {
  const dryRun = [join(root, 'bootstrap/cli.mjs'), 'up', '--dry-run', '--json', ...args];
  const { stdout, stderr } = spawnSync(process.execPath, dryRun, { encoding: 'utf8' });
  const { values, error } = stdout.startsWith('{') ? JSON.parse(stdout) : { error: stdout + stderr };
  if (values === undefined) throw new Failure(error);
  const running = Object.keys(values.services).filter((name) => values.services[name].replicas > 0);
  if (!running.includes(service))
    throw new Failure(`This shop does not run ${service}. Inspect one of: ${running.join(', ')}.`);
  const { replicas, canary } = values.services[service];
  return replicas + (canary?.replicas ?? 0);
}
