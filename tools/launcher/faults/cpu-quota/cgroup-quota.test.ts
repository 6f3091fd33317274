import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { CgroupQuota, findOwnCgroup } from './cgroup-quota.js';
import { newTempFolder } from '../../../../tests/support/run/temp-folder.js';

const unified = '35 24 0:30 / /sys/fs/cgroup rw,nosuid shared:9 - cgroup2 cgroup2 rw,nsdelegate';
const cpuset = '40 32 0:35 / /sys/fs/cgroup/cpuset rw - cgroup cgroup rw,cpuset';
const cpu = (root: string) =>
  `41 32 0:36 ${root} /sys/fs/cgroup/cpu,cpuacct rw - cgroup cgroup rw,cpu,cpuacct`;

test.each([
  ['0::/user.slice/a.scope', [unified], [2, '/sys/fs/cgroup/user.slice/a.scope']],
  ['3:cpuset:/\n2:cpu,cpuacct:/a\n0::/b', [unified, cpuset, cpu('/')], [1, '/sys/fs/cgroup/cpu,cpuacct/a']],
  ['2:cpu,cpuacct:/docker/1', [cpu('/docker/1')], [1, '/sys/fs/cgroup/cpu,cpuacct']],
  ['2:cpu,cpuacct:/elsewhere', [cpu('/docker/1')], undefined],
  ['', [], undefined],
])('finds the own group in %j', (groups, mounts, expected) => {
  const own = findOwnCgroup(groups, mounts.join('\n'));
  expect(own && [own.version, own.folder]).toEqual(expected);
});

const mount = newTempFolder();

test('version 2 uses the nearest ancestor that passes the CPU controller on, and changes no other group', () => {
  const user = join(mount, 'user@1000.service');
  const own = { version: 2, mount, folder: join(user, 'app.slice/terminal.scope') } as const;
  mkdirSync(own.folder, { recursive: true });
  writeFileSync(join(user, 'cgroup.procs'), '');
  writeFileSync(join(user, 'cgroup.subtree_control'), 'cpuset memory pids\n');
  expect(CgroupQuota.open('shop', own)).toBeUndefined();

  writeFileSync(join(user, 'cgroup.subtree_control'), 'cpu memory pids\n');
  const quota = CgroupQuota.open('shop', own);
  const read = (file: string) => readFileSync(join(user, 'tristate-shop', file), 'utf8');
  quota?.set([{ name: 'redis', cores: 0.2, pids: [2 ** 30] }]);
  expect(['cgroup.subtree_control', 'redis/cpu.max', 'redis/cgroup.procs'].map(read)).toEqual([
    '+cpu',
    '4000 20000',
    String(2 ** 30),
  ]);
  quota?.set([]);
  expect(read('redis/cpu.max')).toBe('max 20000');
});
