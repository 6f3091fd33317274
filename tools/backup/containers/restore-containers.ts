/** Restores a backup into the first server of each cluster. The other servers set their data aside, and clone that server. */
import { basename } from 'node:path/posix';

import type { Progress } from '#bootstrap/shared/progress.mjs';
import { Failure } from '#client/failure.js';
import { waitFor } from '#client/wait-for.js';
import { groupByCluster } from '#contract/database/cluster-names.js';
import { noteOfSets, restoreNoteSchema, type RestoreNote } from '#launcher/state/restore-note.js';
import { findSets, listServersOf, type AsideSet, type Volume } from '../aside-sets.js';
import type { Backup } from '../backup.js';
import { countOrdersOf } from '../copy-clusters.js';
import type { RestoreSite, Unpacked } from '../restore.js';
import type { RunningShop } from '../running-shop.js';
import { clustersOfFolders } from '../server-copies.js';
import { bash, type Dialogue } from '../shell.js';
import type { OrderCounts } from '../sql.js';
import { beginEpoch, discardFolder, type UnpackedCluster } from '../unpack.js';
import {
  findPrimaries,
  findPrimary,
  volumesOf,
  type ContainerServer,
  type ContainerShop,
} from './container-shop.js';
import { awaitContainer, hold, isHeld, lockForRestore, patience, release } from './hold.js';
import { checkTargets, requireRoom, unpackAll, type Target } from './unpack-in-containers.js';

/** Each script gets the volume and the data folder. The lock proves that no server uses the folder. */
const locked = (script: string): string => `cd "$1"; exec 9>lock; flock -n 9\n${script}\nsync -f .`;

/** `ran-alone` describes the data, and moves with it. */
const moveAside = locked(`
  [ -e "$2" ] || exit 0
  mkdir -p "$3"; echo "$4" >"$3/stage"
  [ ! -e ran-alone ] || mv ran-alone "$3/"
  mv -T "$2" "$3/\${2##*/}"`);

const moveBack = `
  cd "$1"
  [ -d "$3" ] || exit 0
  [ ! -e "$3/\${2##*/}" ] || mv -T "$3/\${2##*/}" "$2"
  [ ! -e "$3/ran-alone" ] || mv "$3/ran-alone" .
  rm -f "$3/stage"; rmdir "$3"; sync -f .`;

const writeFile = 'printf %s "$2" >"$1.next"; sync "$1.next"; mv "$1.next" "$1"; sync "${1%/*}"';

export class ContainerSite implements RestoreSite {
  readonly volumes: readonly Volume[];
  /** Its volume has the lock and the note. */
  private readonly first: ContainerServer;
  private readonly notePath: string;
  private heldLock: Dialogue | undefined;

  constructor(
    private readonly shop: ContainerShop,
    private readonly progress: Progress,
  ) {
    this.volumes = volumesOf(shop);
    [this.first] = shop.servers as [ContainerServer];
    this.notePath = `${this.first.volume}/restore-note.json`;
  }

  async lock(): Promise<AsyncDisposable> {
    await this.progress.step('reach the servers', (report) =>
      Promise.all(this.shop.servers.map((server) => awaitContainer(server, report))),
    );
    this.heldLock = await lockForRestore(this.first);
    return { [Symbol.asyncDispose]: async () => this.heldLock?.close() };
  }

  async readNote(): Promise<RestoreNote | undefined> {
    const text = await this.first.shell.run(
      bash('if [ -e "$1" ]; then cat "$1"; else echo none; fi', this.notePath),
    );
    if (text === 'none') return undefined;
    const note = parseNote(text);
    if (note === undefined) {
      const sets = (await findSets(this.volumes)).filter(({ isOfRestore }) => isOfRestore);
      return noteOfSets(sets.map(({ name, orders }) => ({ name, isCounted: orders !== undefined })));
    }
    if (note.phase === 'installed' || (await this.areAllHeld())) return note;
    // A server that has lost its hold after the first move may have new data, which needs a new set.
    const hasMoved =
      note.phase === 'moved' || (await findSets(this.volumes)).some(({ name }) => name === note.aside);
    return hasMoved ? { ...note, phase: 'installed', backupId: undefined } : note;
  }

  async writeNote(note: RestoreNote | undefined): Promise<void> {
    const { first, notePath } = this;
    await first.shell.run(note ? bash(writeFile, notePath, JSON.stringify(note)) : ['rm', '-f', notePath]);
  }

  async openSet(set: AsideSet): Promise<Backup> {
    const { name, stage } = set;
    const clusters = clustersOfFolders(await listServersOf(set));
    return { name, places: [this.shop.place], clusters, ...(stage !== undefined && { stage }) };
  }

  async unpack(backup: Backup): Promise<Unpacked> {
    const { shop, progress } = this;
    const targets = await progress.step('check the shop', async () => {
      const found = await checkTargets(backup, shop);
      await Promise.all(found.map(awaitRecordedEpoch));
      return found;
    });
    await requireRoom(backup, targets);
    const unpacked = await unpackAll(backup, targets, progress);
    const replace = async (note: RestoreNote): Promise<void> => {
      await progress.step('stop the servers', () => Promise.all(shop.servers.map(hold)));
      // The restart of the container has ended the lock, unless its server was held already.
      await this.heldLock?.close();
      this.heldLock = await lockForRestore(this.first);
      await progress.step('restart the services', shop.restartServices);
      await progress.step('set the data aside', () => this.setAside(note));
      await progress.step('replace the data', () =>
        Promise.all([...unpacked].map(([target, cluster]) => install(target, cluster))),
      );
    };
    return { clusters: [...unpacked.values()], replace };
  }

  async hasData(): Promise<boolean> {
    const answers = this.shop.servers.map(({ shell, folder }) =>
      shell.run(bash('[ ! -e "$1" ] || echo data', folder)),
    );
    return (await Promise.all(answers)).includes('data');
  }

  async isClosed(): Promise<boolean> {
    const firsts = Array.from(groupByCluster(this.shop.servers).values(), ([first]) => isHeld(first!));
    return (await Promise.all(firsts)).includes(true);
  }

  async countOrders(): Promise<OrderCounts> {
    return countOrdersOf(await findPrimaries(this.shop));
  }

  async start(): Promise<void> {
    if (await this.shop.emptyDamagedStore())
      this.progress.line(
        '! The store was damaged, and is now empty. Strategies, weights and settings return to the values.',
      );
    await startRestored(this.shop.servers, this.progress);
  }

  async cancel(aside: string): Promise<void> {
    const { shop } = this;
    await this.progress.step('start the servers', async () => {
      await Promise.all(
        shop.servers.map(({ shell, volume, folder }) => shell.run(bash(moveBack, volume, folder, aside))),
      );
      await Promise.all(shop.servers.map(release));
      if (!(await waitFor(() => findPrimaries(shop).catch(() => undefined), patience)))
        throw new Failure('No primary starts. The logs of the servers have the cause.');
    });
  }

  async findRunning(): Promise<RunningShop> {
    const { stage, findGates } = this.shop;
    return { stage, findGates, clusters: await findPrimaries(this.shop) };
  }

  private async areAllHeld(): Promise<boolean> {
    return (await Promise.all(this.shop.servers.map(isHeld))).every(Boolean);
  }

  /** All servers move their data before any server gets new data, so that a set never has a part of a backup. */
  private async setAside(note: RestoreNote): Promise<void> {
    const { servers, stage } = this.shop;
    await Promise.all(
      servers.map(({ shell, volume, folder }) =>
        note.phase === 'moved'
          ? // An interrupted attempt has put this data there, and no server has run on it.
            discardFolder(shell, volume, basename(folder))
          : shell.run(bash(moveAside, volume, folder, note.aside, String(stage))),
      ),
    );
    await this.writeNote({ ...note, phase: 'moved' });
  }
}

/** Returns the epoch in the record of the database failover, or 0 for a single server. */
async function awaitRecordedEpoch({ members, first }: Target): Promise<number> {
  const recorded = members.length === 1 ? { epoch: 0 } : await waitFor(() => readRecord(first), patience);
  if (recorded === undefined) throw new Failure('The database failover does not respond.');
  return recorded.epoch;
}

/** The epoch is chosen while all servers are stopped, so no failover can begin the same epoch. */
async function install(target: Target, cluster: UnpackedCluster): Promise<void> {
  const { members, first, folder } = target;
  if (members.length > 1) {
    const known = await Promise.all([awaitRecordedEpoch(target), ...members.map(readKnownEpoch)]);
    const epoch = Math.max(cluster.epoch, ...known) + 1;
    await beginEpoch(cluster, epoch, first.name);
    await first.shell.run(bash('echo "$2" >"$1/epoch"', first.volume, String(epoch)));
  }
  await first.shell.run(bash(locked('rm -f ran-alone; mv -T "$3" "$2"'), first.volume, first.folder, folder));
}

async function readKnownEpoch({ shell, volume }: ContainerServer): Promise<number> {
  return Number(await shell.run(bash('[ ! -e "$1/epoch" ] || cat "$1/epoch"', volume)));
}

/** Asks the database failover as the server's script does. */
async function readRecord({
  shell,
  script,
}: ContainerServer): Promise<{ epoch: number; primary: string } | undefined> {
  const ask = bash('set +e; . "$1"; read_record >&2; echo "${epoch-} ${primary-}"', script);
  const [epoch, primary] = (await shell.run(ask).catch(() => '')).split(' ');
  return primary === undefined ? undefined : { epoch: Number(epoch), primary };
}

/**
 * Starts the servers that a restore holds. The replicas wait until the database failover has adopted the new epoch, because
 * an empty server that the former record names as the primary might create an empty database.
 */
async function startRestored(servers: readonly ContainerServer[], progress: Progress): Promise<void> {
  const start = async (members: readonly ContainerServer[]): Promise<void> => {
    const [first, ...replicas] = members as [ContainerServer, ...ContainerServer[]];
    if (!(await Promise.all(members.map(isHeld))).includes(true)) return;
    const epoch = await readKnownEpoch(first);
    await release(first);
    const isAdopted = async (): Promise<boolean> => {
      const record = await readRecord(first);
      return record?.primary === first.name && record.epoch >= epoch;
    };
    const isPrimary = async (): Promise<boolean> =>
      (await findPrimary([first])) !== undefined && (replicas.length === 0 || (await isAdopted()));
    if (!(await waitFor(isPrimary, patience)))
      throw new Failure(`${first.name} does not start. Its log has the cause.`);
    await Promise.all(replicas.map(release));
  };
  await progress.step('start the servers', () =>
    Promise.all([...groupByCluster(servers).values()].map(start)),
  );
}

function parseNote(text: string): RestoreNote | undefined {
  try {
    return restoreNoteSchema.parse(JSON.parse(text));
  } catch {
    return undefined;
  }
}
