import {
  accessSync,
  constants,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmdirSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';

import { childrenOf, isGone } from '../../system/process-table.js';
import type { CpuQuota, LimitedMachine } from './cpu-quota.js';

/** A busy machine waits for the rest of each period. The kernel's default of 100 ms would dominate the latency. */
const periodUs = 20_000;
/** On a full computer, the shop's group competes with other programs like this many of them. It would count as one. */
const weight = 8;
/** The start of the name of each group that a launcher makes. No other group is ever removed. */
const prefix = 'tristate-';
/** A process that forks while its group is emptied needs another round. */
const maxEmptyingRounds = 5;

/** The group of a process in the hierarchy that has the CPU controller. */
export interface OwnCgroup {
  readonly version: 1 | 2;
  readonly mount: string;
  readonly folder: string;
}

/** Parses /proc/self/cgroup and /proc/self/mountinfo. A controller that version 1 has is missing in version 2. */
export function findOwnCgroup(
  groups = readText('/proc/self/cgroup'),
  mounts = readText('/proc/self/mountinfo'),
): OwnCgroup | undefined {
  const ofVersion1 = /^\d+:(?:[^:\n]*,)?cpu(?:,[^:\n]*)?:(.*)$/m.exec(groups)?.[1];
  const path = ofVersion1 ?? /^0::(.*)$/m.exec(groups)?.[1];
  const type = ofVersion1 === undefined ? / - cgroup2 / : / - cgroup \S+ (\S*,)?cpu(,|$)/;
  const [, , , root, mount] =
    mounts
      .split('\n')
      .find((line) => type.test(line))
      ?.split(' ') ?? [];
  if (path === undefined || root === undefined || mount === undefined) return undefined;
  // In a container, the mount may show only a part of the hierarchy.
  const inside = relative(root, path);
  if (inside.startsWith('..')) return undefined;
  return { version: ofVersion1 === undefined ? 2 : 1, mount, folder: join(mount, inside) };
}

/**
 * The group below which this process may make groups with a quota. In version 2, a group with processes passes no
 * controller on, and a move needs write access to the common ancestor (cgroups(7)). systemd delegates such an ancestor
 * to each user.
 */
export function findParentCgroup({ version, mount, folder }: OwnCgroup): string | undefined {
  if (version === 1) return isWritable(folder) ? folder : undefined;
  for (let group = folder; group.startsWith(mount); group = dirname(group)) {
    const passesCpu = readText(join(group, 'cgroup.subtree_control')).split(/\s/).includes('cpu');
    if (passesCpu && isWritable(group) && isWritable(join(group, 'cgroup.procs'))) return group;
  }
  return undefined;
}

/** The kernel's quota: one control group for the shop, and below it one for each machine. */
export class CgroupQuota implements CpuQuota {
  readonly method = 'cgroup';
  private limited: readonly LimitedMachine[] = [];

  private constructor(
    readonly cgroup: string,
    private readonly version: 1 | 2,
  ) {}

  /** @returns undefined where this process may not set a quota */
  static open(name: string, own = findOwnCgroup()): CgroupQuota | undefined {
    const parent = own && findParentCgroup(own);
    if (own === undefined || parent === undefined) return undefined;
    const cgroup = join(parent, `${prefix}${name}`);
    try {
      mkdirSync(cgroup);
      if (own.version === 2) writeFileSync(join(cgroup, 'cgroup.subtree_control'), '+cpu');
      if (own.version === 2) writeFileSync(join(cgroup, 'cpu.weight'), String(weight * 100));
      else writeFileSync(join(cgroup, 'cpu.shares'), String(weight * 1_024));
      // This fails in a kernel without quotas.
      writeQuota(cgroup, own.version, undefined);
      return new CgroupQuota(cgroup, own.version);
    } catch {
      removeCgroup(cgroup);
      return undefined;
    }
  }

  set(machines: readonly LimitedMachine[]): void {
    for (const { name } of this.limited)
      if (!machines.some((one) => one.name === name))
        writeQuota(join(this.cgroup, name), this.version, undefined);
    this.limited = machines;
    for (const { name, cores, pids } of machines) {
      const folder = join(this.cgroup, name);
      mkdirSync(folder, { recursive: true });
      writeQuota(folder, this.version, cores);
      const members = membersOf(folder);
      for (const pid of pids.filter((one) => !members.includes(one))) {
        // The parent moves first, so that its later children begin in the group.
        move(pid, folder);
        for (const child of childrenOf(pid)) move(child, folder);
      }
    }
  }

  close(): void {
    removeCgroup(this.cgroup);
  }
}

/** Ends the quotas of a shop, and removes its groups. Their processes join the group of the caller. Never throws. */
export function removeCgroup(cgroup: string): void {
  const own = findOwnCgroup();
  if (own === undefined || !basename(cgroup).startsWith(prefix) || !cgroup.startsWith(own.mount)) return;
  attempt(() => {
    const entries = readdirSync(cgroup, { withFileTypes: true }).filter((entry) => entry.isDirectory());
    const folders = entries.map(({ name }) => join(cgroup, name));
    for (const folder of folders) attempt(() => writeQuota(folder, own.version, undefined));
    for (const folder of folders)
      for (let round = 0; round < maxEmptyingRounds && existsSync(folder); round++) {
        for (const pid of membersOf(folder)) attempt(() => move(pid, own.folder));
        attempt(() => rmdirSync(folder));
      }
    rmdirSync(cgroup);
  });
}

/** @param cores undefined for no limit */
function writeQuota(folder: string, version: 1 | 2, cores: number | undefined): void {
  const quotaUs = cores === undefined ? undefined : Math.round(cores * periodUs);
  if (version === 2) return writeFileSync(join(folder, 'cpu.max'), `${quotaUs ?? 'max'} ${periodUs}`);
  writeFileSync(join(folder, 'cpu.cfs_period_us'), String(periodUs));
  writeFileSync(join(folder, 'cpu.cfs_quota_us'), String(quotaUs ?? -1));
}

function membersOf(folder: string): number[] {
  return readText(join(folder, 'cgroup.procs')).split('\n').filter(Boolean).map(Number);
}

function move(pid: number, folder: string): void {
  try {
    writeFileSync(join(folder, 'cgroup.procs'), String(pid));
  } catch (error) {
    if (!isGone(error)) throw error;
  }
}

/** @returns whether the step succeeded */
function attempt(step: () => void): boolean {
  try {
    step();
    return true;
  } catch {
    return false;
  }
}

const isWritable = (path: string): boolean => attempt(() => accessSync(path, constants.W_OK));

function readText(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}
