import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { commandsOf } from '../../lint/docs/shell-commands.js';
import type { Target, Tool } from './check.js';
import { inCheckoutCopy, runLine } from './checkout-copy.js';
import { linesOf, run, secondsSince } from './commands.js';
import { clusterName } from './local-cluster.js';

const limitBytes = String(3 * 2 ** 30);
const pollMs = 2_000;

/** The results that the tutorial promises, in the order of its commands. All other commands must succeed. */
const lessons = [
  { command: /^npm run deploy/, exitCode: 0, output: /CONFIRMED.*The shop is running on/s },
  { command: /after-log=crash/, exitCode: 0, output: /☠ crash.*takes over.*CONFIRMED/s },
  { command: /run watch .* kill primary/, exitCode: 0, output: /No confirmed order was lost/ },
  { command: /run watch .*replicas=3/, exitCode: 0, output: /No confirmed order was lost/ },
  { command: / members$/, exitCode: 0, output: /inventory-3/ },
  {
    command: /run watch .*wrong\.yaml/,
    exitCode: 1,
    output: /Damaged orders +[1-9].*✗ the invariants hold/s,
  },
  { command: / members$/, exitCode: 0, output: /account-canary-1.*wrong/ },
  { command: /run watch .*helm rollback/, exitCode: 1, output: /already broken.*✓ lost-orders/s },
  { command: / verify$/, exitCode: 1, output: /transaction repair/ },
  { command: /repair --all/, exitCode: 0, output: /^\S+ +committed$/m },
  { command: / verify$/, exitCode: 0, output: /All invariants hold/ },
  { command: /run watch .*--canary account/, exitCode: 0, output: /No confirmed order was lost/ },
  { command: /^kubectl logs/, exitCode: 0, output: /my debit/ },
  { command: /--promote account/, exitCode: 0, output: /CONFIRMED/ },
  {
    command: /^npm run deploy/,
    exitCode: 0,
    output: /^(?!.*one after the other).*✓ update account.*CONFIRMED/s,
  },
];

/** Runs all commands of docs/guide/tutorials/developer.md, from the creation of the cluster to its removal. */
export async function followTutorial({ tool }: Target): Promise<string> {
  if (tool === undefined) return 'skipped, because the tutorial creates a cluster of its own';
  const commands = commandsFor(tool);
  const killsBefore = countKills();
  await inCheckoutCopy((folder) => runCommands(commands, folder, tool));
  assert.equal(countKills(), killsBefore, 'the kernel has killed a process for lack of memory');
  return `${commands.length} commands on ${tool}, and no process was killed for lack of memory`;
}

/** The first and the last step have a command for each tool. In between, a user of minikube adds `--minikube`. */
function commandsFor(tool: Tool): string[] {
  const all = commandsOf('developer');
  if (tool === 'kind') return all.filter((line) => !line.includes('minikube'));
  return all
    .slice(all.findIndex((line) => line.includes('--minikube')))
    .filter((line) => !line.startsWith('kind '))
    .map((line) =>
      line
        .replace(/npm run deploy -- (?!--minikube)/, '$&--minikube ')
        .replace(/^npm run deploy$/, '$& -- --minikube'),
    );
}

async function runCommands(commands: readonly string[], folder: string, tool: Tool): Promise<void> {
  const open = [...lessons];
  for (const [index, command] of commands.entries()) {
    const lesson = open[0]?.command.test(command) ? open.shift() : undefined;
    const startedAtMs = performance.now();
    const running = runLine(folder, command);
    const lacksLimit = index === 0 && !(await limitNewNode(tool, running));
    const { exitCode, output } = await running;
    assert.equal(exitCode, lesson?.exitCode ?? 0, `${command}\n${output}`);
    assert.ok(!lacksLimit, 'the first command must create a node whose memory can be limited');
    if (lesson !== undefined) assert.match(output, lesson.output, `${command}\n${output}`);
    process.stdout.write(`  ${secondsSince(startedAtMs)} s: ${command}\n`);
    // The README quotes the report of this release.
    if (command.includes('wrong.yaml')) process.stdout.write(`${output.replaceAll(/^/gm, '    ')}\n`);
  }
  assert.deepEqual(open, [], 'the tutorial has no command for these lessons');
}

/**
 * Limits the memory of the node, with its control plane and all pods, as soon as `creation` has started it.
 * @returns whether the node has the limit
 */
async function limitNewNode(tool: Tool, creation: Promise<unknown>): Promise<boolean> {
  const node = tool === 'kind' ? `${clusterName}-control-plane` : clusterName;
  while (!linesOf(await run('docker', 'ps', '--format', '{{.Names}}')).includes(node)) {
    const hasEnded = await Promise.race([creation.then(() => true), delay(pollMs, false)]);
    if (hasEnded) return false;
  }
  await run('docker', 'update', '--memory', limitBytes, '--memory-swap', limitBytes, node);
  return (await run('docker', 'inspect', '--format', '{{.HostConfig.Memory}}', node)).trim() === limitBytes;
}

function countKills(): number {
  return Number(/^oom_kill (\d+)/m.exec(readFileSync('/proc/vmstat', 'utf8'))?.[1]);
}
