import assert from 'node:assert/strict';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { commandsOf } from '../docs/shell-commands.js';
import { namespace, run } from './commands.js';

const limitBytes = 3 * 2 ** 30;
/** The control group of start.sh, with the control plane, both nodes and all pods. */
const versions = [
  { group: '/sys/fs/cgroup/memory/tristate-cluster', limit: 'memory.limit_in_bytes', none: '-1' },
  { group: '/sys/fs/cgroup/tristate-cluster', limit: 'memory.max', none: 'max' },
];

/** The results that the tutorial promises, in the order of its commands. All other commands must succeed. */
const lessons = [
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
];

/** Runs the commands of docs/tutorials/developer.md that follow the creation of the cluster. */
export async function followTutorial(): Promise<string> {
  const memory = versions.find(({ group, limit }) => existsSync(`${group}/${limit}`));
  if (memory === undefined) return 'skipped, because the memory of this cluster cannot be limited';
  const commands = (commandsOf('developer') as string[])
    .filter((line) => /^(helm|kubectl|npx) /.test(line))
    .map((line) =>
      line
        .replaceAll('--namespace shop', `--namespace ${namespace}`)
        .replaceAll('shop/shop', `${namespace}/shop`),
    );
  const killsBefore = countKills();
  writeFileSync(`${memory.group}/${memory.limit}`, String(limitBytes));
  try {
    await runCommands(commands);
  } finally {
    writeFileSync(`${memory.group}/${memory.limit}`, memory.none);
  }
  assert.equal(countKills(), killsBefore, 'the kernel has killed a process for lack of memory');
  return `${commands.length} commands, and no process was killed for lack of memory`;
}

async function runCommands(commands: readonly string[]): Promise<void> {
  const open = [...lessons];
  for (const command of commands) {
    const lesson = open[0]?.command.test(command) ? open.shift() : undefined;
    const { code, stdout } = await run('bash', '-c', `${command} 2>&1`).then(
      (output) => ({ code: 0, stdout: output }),
      (error: { code: number; stdout: string }) => error,
    );
    assert.equal(code, lesson?.exitCode ?? 0, `${command}\n${stdout}`);
    if (lesson !== undefined) assert.match(stdout, lesson.output, `${command}\n${stdout}`);
  }
  assert.deepEqual(open, [], 'the tutorial has no command for these lessons');
}

function countKills(): number {
  return Number(/^oom_kill (\d+)/m.exec(readFileSync('/proc/vmstat', 'utf8'))?.[1]);
}
