/** The data that restores, failovers and `evolve` have set aside, in the data folder of a machine or on the servers' volumes. */
import { z } from 'zod';

import { Failure } from '#client/failure.js';
import { isServerFolder } from '#launcher/state/replace-data.js';
import { countsFile } from '#launcher/state/restore-note.js';
import type { ClusterBackup } from './backup.js';
import { clustersOfFolders, listServerFolders, type ServerFolder } from './server-copies.js';
import { bash, type Shell } from './shell.js';
import { joinCounts, type OrderCounts } from './sql.js';
import { discardFolder, newUnpackFolder, removeUnpacked, requireSpace, unpackCluster } from './unpack.js';

/** A folder that has PostgreSQL's data folders, and the sets beside them. */
export interface Volume {
  readonly shell: Shell;
  readonly folder: string;
  /** The member whose container has this volume. Undefined on one machine, where all servers share the folder. */
  readonly server?: string;
  /** Returns the shell that runs this major version of PostgreSQL. */
  readonly postgresShell: (major: number) => Shell;
}

export interface AsideSet {
  readonly name: string;
  /** ISO 8601. */
  readonly setAsideAt: string;
  /** The sum over all servers. */
  readonly bytes: number;
  /** False for the data of single servers, which a failover or `evolve` has set aside. */
  readonly isOfRestore: boolean;
  /** Only in containers, and not for a set of 0.10.0. */
  readonly stage: number | undefined;
  /** Undefined until the orders have been counted, and after a change of the set's servers. */
  readonly orders: OrderCounts | undefined;
  readonly serverCount: number;
  readonly parts: readonly { readonly volume: Volume; readonly serversIn: string }[];
}

const namePattern = /^(\w+\.)?aside-[\w-]+$/;
const timeInName = /^aside-(\d{4})(\d\d)(\d\d)-(\d\d)(\d\d)(\d\d)-(\d{3})$/;
const countsSchema = z.object({
  setAsideAt: z.iso.datetime(),
  serverCount: z.int(),
  orders: z.record(z.string(), z.int()),
});

export const isSetName = (name: string): boolean => namePattern.test(name);

/** A name such as `aside-20270105-214400-123`, which sorts by time. */
export function newSetName(): string {
  return `aside-${new Date().toISOString().replaceAll(/[-:Z]/g, '').replaceAll(/[T.]/g, '-')}`;
}

const describeSets = `
  [ -d "$1" ] || exit 0
  cd "$1"
  for set in aside-* *.aside-*; do
    [ -d "$set" ] || continue
    inner=.; [ ! -d "$set/data" ] || inner=data
    servers=$(ls -d "$set/$inner"/*/PG_VERSION 2>/dev/null | wc -l) || true
    printf '%s\\t' "$set" $inner $servers "$(du -sk "$set" | cut -f 1)" "$(date -r "$set" +%s)" \\
      "$(cat "$set/stage" 2>/dev/null)" "$(cat "$set/${countsFile}" 2>/dev/null)"; echo
  done`;

function parseCounts(text: string): z.infer<typeof countsSchema> | undefined {
  try {
    return countsSchema.parse(JSON.parse(text));
  } catch {
    return undefined;
  }
}

/** Lists the sets, oldest first. It changes nothing. */
export async function findSets(volumes: readonly Volume[]): Promise<AsideSet[]> {
  const found = await Promise.all(
    volumes.map(async (volume) =>
      (await volume.shell.run(bash(describeSets, volume.folder))).split('\n').map((line) => {
        const [name = '', inner, servers, kib, changedAt, stage, counts = ''] = line.split('\t');
        const serversIn = `${volume.folder}/${name}/${inner}`;
        return {
          volume,
          name,
          inner,
          serversIn,
          servers,
          kib,
          changedAt,
          stage,
          counts: parseCounts(counts),
        };
      }),
    ),
  );
  const named = found.flat().filter(({ name }) => isSetName(name));
  const sets = Array.from(
    Map.groupBy(named, ({ name }) => name),
    ([name, parts]): AsideSet => {
      const [first] = parts as [(typeof parts)[number]];
      const sum = (key: 'servers' | 'kib'): number => parts.reduce((all, one) => all + Number(one[key]), 0);
      const counts = parts.find((one) => one.counts)?.counts;
      return {
        name,
        setAsideAt: timeInName.test(name)
          ? name.replace(timeInName, '$1-$2-$3T$4:$5:$6.$7Z')
          : (counts?.setAsideAt ?? new Date(Number(first.changedAt) * 1_000).toISOString()),
        bytes: sum('kib') * 1024,
        isOfRestore: first.volume.server === undefined ? first.inner === 'data' : name.startsWith('aside-'),
        stage: Number(first.stage) || undefined,
        orders: counts?.serverCount === sum('servers') ? new Map(Object.entries(counts.orders)) : undefined,
        serverCount: sum('servers'),
        parts: parts.map(({ volume, serversIn }) => ({ volume, serversIn })),
      };
    },
  );
  return sets.toSorted((one, other) => one.setAsideAt.localeCompare(other.setAsideAt));
}

export async function listServersOf({ name, parts }: AsideSet): Promise<ServerFolder[]> {
  const found = await Promise.all(
    parts.map(({ volume, serversIn }) =>
      listServerFolders(
        volume.shell,
        serversIn,
        (folder) => volume.server ?? (isServerFolder(folder) ? folder : undefined),
      ),
    ),
  );
  if (found.flat().length === 0) throw new Failure(`${name} has no data of a PostgreSQL server.`);
  return found.flat();
}

/** Opens every database of a temporary copy on this volume, and counts the orders. */
export async function countCopy(volume: Volume, cluster: ClusterBackup, major: number): Promise<OrderCounts> {
  const folder = newUnpackFolder(volume.folder);
  try {
    return (await unpackCluster(volume.postgresShell(major), folder, cluster)).orders;
  } finally {
    await removeUnpacked(volume.shell, volume.folder, folder);
  }
}

/**
 * Counts the orders that a restore of the set would bring back, and stores the result with the set. It opens a copy, so
 * the data of the set never changes. The caller has the lock of a restore.
 */
export async function countSet(set: AsideSet): Promise<OrderCounts> {
  const servers = await listServersOf(set);
  const all: OrderCounts[] = [];
  for (const cluster of clustersOfFolders(servers)) {
    const { shell: owner, major } = servers.find(({ server }) => server === cluster.copies[0]?.server)!;
    const { volume } = set.parts.find((part) => part.volume.shell === owner)!;
    await requireSpace(volume.postgresShell(major), volume.folder, cluster.unpackedBytes);
    all.push(await countCopy(volume, cluster, major));
  }
  const { name, setAsideAt, serverCount, parts } = set;
  const text = JSON.stringify({ setAsideAt, serverCount, orders: Object.fromEntries(joinCounts(all)) });
  for (const { volume } of parts)
    await volume.shell.run(bash('printf %s "$2" >"$1"', `${volume.folder}/${name}/${countsFile}`, text));
  return joinCounts(all);
}

/** The caller has the lock of a restore. */
export async function deleteSet({ name, parts }: AsideSet): Promise<void> {
  await Promise.all(parts.map(({ volume }) => discardFolder(volume.shell, volume.folder, name)));
}
