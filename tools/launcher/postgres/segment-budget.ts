import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

import { Failure } from '#client/failure.js';
import { clustersOf } from '../plan/values/databases.js';
import type { Values } from '../plan/values/values.js';
import { listSegments, segmentOf, type ListedSegment } from './shared-memory.js';

/**
 * The segments of System V shared memory that a shop can have. Every PostgreSQL server needs one segment, whatever its
 * `shared_memory_type` is, because the segment locks the data folder.
 */
export interface SegmentBudget {
  /** The system-wide maximum number of segments. Infinity if the limit cannot be read. */
  readonly limit: number;
  /** The segments of other programs and shops. */
  readonly others: readonly ListedSegment[];
}

/**
 * Reads the kernel's limit on shared memory segments, and lists the segments that do not belong to this shop.
 * @param dataFolder the shop's data folder. The segments of its servers count as available, because a starting server
 *   keeps or replaces its own segment.
 */
export async function readSegmentBudget(dataFolder: string | undefined): Promise<SegmentBudget> {
  const servers = dataFolder !== undefined && existsSync(dataFolder) ? readdirSync(dataFolder) : [];
  const own = servers.flatMap((name) => segmentOf(join(dataFolder ?? '', name)) ?? []);
  const others = (await listSegments()).filter(
    (segment) => !own.some(({ id, creatorPid }) => id === segment.id && creatorPid === segment.creatorPid),
  );
  return { limit: readLimit() || Infinity, others };
}

function readLimit(): number {
  const linuxSetting = '/proc/sys/kernel/shmmni';
  if (existsSync(linuxSetting)) return Number(readFileSync(linuxSetting, 'utf8'));
  return Number(spawnSync('/usr/sbin/sysctl', ['-n', 'kern.sysv.shmmni'], { encoding: 'utf8' }).stdout);
}

/** Counts the PostgreSQL servers of stages that run side by side. A cluster that two stages share counts once. */
export function countServers(...stages: readonly Values[]): number {
  const sizes = new Map<string, number>();
  for (const values of stages)
    for (const { name } of clustersOf(values))
      sizes.set(name, Math.max(sizes.get(name) ?? 0, 1 + values.postgres.replicas));
  return [...sizes.values()].reduce((sum, size) => sum + size, 0);
}

/** Returns undefined if there are enough shared memory segments for `servers`; otherwise the problem and its remedy. */
export function findShortage(
  { limit, others }: SegmentBudget,
  servers: number,
): { readonly problem: string; readonly fix: string } | undefined {
  const available = Math.max(0, limit - others.length);
  if (available >= servers) return undefined;
  const found =
    `The shop needs ${servers} segments of System V shared memory, one for each PostgreSQL server, ` +
    `and can have ${available} of this machine's ${limit}.`;
  const unused = others.filter(({ attachedProcesses }) => attachedProcesses === 0);
  if (limit - others.length + unused.length >= servers)
    return {
      problem: `${found} Remove the ${unused.length} segments that no process uses.`,
      fix: `ipcrm ${unused.map(({ id }) => `-m ${id}`).join(' ')}`,
    };
  const fewer = 'Choose fewer postgres.replicas or shards, or postgres.layout=shared';
  return servers > limit
    ? {
        problem: `${found} ${fewer}, and check again.`,
        fix: 'npx tristate doctor --set postgres.layout=shared',
      }
    : {
        problem: `${found} ${fewer}, or stop programs that have segments, such as other shops.`,
        fix: 'ipcs -m -p',
      };
}

/**
 * @param stages the values of a start, or of both stages of a step of `evolve`
 * @throws Failure if the machine has too few shared memory segments for the servers of these stages
 */
export async function refuseTooManyServers(dataFolder: string, ...stages: readonly Values[]): Promise<void> {
  const shortage = findShortage(await readSegmentBudget(dataFolder), countServers(...stages));
  if (shortage !== undefined) throw new Failure(`${shortage.problem}\n  ${shortage.fix}`);
}
