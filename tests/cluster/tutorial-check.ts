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

/** Runs the commands of docs/tutorials/developer.md that follow the creation of the cluster. */
export async function followTutorial(): Promise<string> {
  const memory = versions.find(({ group, limit }) => existsSync(`${group}/${limit}`));
  if (memory === undefined) return 'skipped, because the memory of this cluster cannot be limited';
  const commands = (commandsOf('developer') as string[])
    .filter((line) => /^(helm|kubectl|npx) /.test(line))
    .map((line) =>
      line.replace('--namespace shop', `--namespace ${namespace}`).replace('shop/shop', `${namespace}/shop`),
    );
  const killsBefore = countKills();
  writeFileSync(`${memory.group}/${memory.limit}`, String(limitBytes));
  try {
    for (const command of commands) await run('bash', '-c', command);
  } finally {
    writeFileSync(`${memory.group}/${memory.limit}`, memory.none);
  }
  assert.equal(countKills(), killsBefore, 'the kernel has killed a process for lack of memory');
  return `${commands.length} commands, and no process was killed for lack of memory`;
}

function countKills(): number {
  return Number(/^oom_kill (\d+)/m.exec(readFileSync('/proc/vmstat', 'utf8'))?.[1]);
}
