import { availableParallelism } from 'node:os';
import { setTimeout as delay } from 'node:timers/promises';

import { Failure } from '#client/failure.js';
import { errorCode } from '#client/error-code.js';
import { waitingPrefix } from '#contract/evolve.js';
import { Connections } from '#database/evolve/connections.js';
import { analyzeTargets, type CopyPlan } from '#database/evolve/copy-plan.js';
import {
  enableSubscription,
  prepareReplication,
  readCopyProgress,
  setMark,
} from '#database/evolve/logical-replication.js';
import type { PlannedMember, PlannedStage } from '../plan/plan.js';
import { connectAsSuperuser } from '../postgres/roles.js';
import type { ShopParts } from '../servers/shop-parts.js';
import { alterSystem } from './end-step.js';
import { updateRecordedStep } from './evolve-record.js';
import { serverOf, type ShopDatabases } from './shop-databases.js';
import { Late, type Report } from './waits.js';

const progressPollMs = 200;
const catchUpPollMs = 5;
const silentReplicaMs = 300;
/** The step fails if a wait makes no progress for this long. `postgres.patience` multiplies it. */
const maxStallMs = 30_000;
/** After this long without progress, the phase tells the user what it is waiting for. */
const reportAfterMs = 2_000;
/**
 * The maximum number of subscriptions that copy tables at the same time. Each subscription starts two server processes
 * for the table that it copies, which keep one core busy. One core is left free to serve customers.
 */
const maxCopyingSubscriptions = Math.max(1, availableParallelism() - 1);

/** The result of one poll: `true` if the wait is over, and otherwise a text that changes whenever there is progress. */
type Progress = true | string;

/**
 * Copies the source databases to the targets by logical replication, and keeps the targets current until the switch.
 */
export class LiveCopy {
  /** Connections that never hold a transaction open, so their queries see the latest commits. */
  readonly connections: Connections;
  /**
   * One connection to each replica. `Connections` is normally keyed by database name, but here the key is the replica's
   * port.
   */
  private readonly replicas: Connections;

  /** @param next the stage whose servers have the targets */
  constructor(
    private readonly shop: ShopParts,
    private readonly databases: ShopDatabases,
    private readonly next: PlannedStage,
  ) {
    this.connections = new Connections(databases.connect);
    this.replicas = new Connections((port) => connectAsSuperuser(shop.site.state, Number(port)));
  }

  /** Starts the replication, and resolves when the initial copy of every table is complete. */
  async start(plan: CopyPlan, report: Report): Promise<void> {
    const { connections, databases } = this;
    await this.keepAllLog(plan);
    const waiting = await prepareReplication(connections, plan, (database) => databases.conninfoOf(database));
    await this.waitFor('the copy of the tables', { pollMs: progressPollMs }, async () => {
      const progress = await readCopyProgress(connections, plan, waiting);
      const { tables, readyTables, rowsInProgress, copyingSubscriptions } = progress;
      const rows = rowsInProgress === 0 ? '' : `, ${rowsInProgress.toLocaleString('en-US')} rows of the next`;
      report(`${readyTables} of ${tables} tables${rows}`);
      if (readyTables === tables) return true;
      for (const next of waiting.splice(0, maxCopyingSubscriptions - copyingSubscriptions))
        await enableSubscription(connections, next);
      // PostgreSQL reports a copied table as ready only when another commit arrives. An idle shop commits nothing, so
      // commit a marker row.
      await setMark(connections, plan);
      return `${readyTables} ${rowsInProgress}`;
    });
    await analyzeTargets(connections, plan);
  }

  /**
   * Resolves when everything that was committed before this call is on the targets' disks, and has been replayed by the
   * targets' replicas. The replicas must be included because of read-your-writes: if source and target share a cluster,
   * a session token has the WAL position of the commit in the source. A replica could reach that position before it has
   * the copied row.
   *
   * @param limit during a pause, a `deadlineMs` on the clock of `performance.now()`. Outside of a pause there is no
   * deadline, and the wait continues as long as it makes progress.
   */
  async catchUp(
    plan: CopyPlan,
    limit: { readonly deadlineMs: number } | { readonly report: Report },
  ): Promise<void> {
    const { connections, databases } = this;
    const hasMark = await setMark(connections, plan);
    let polls = 0;
    let applied = '';
    await this.waitFor('the copy', limit, async () => {
      if (await hasMark()) return true;
      // Read the progress now and then. `readCopyProgress` also throws if the replication has stopped.
      if (++polls % 50 === 0) applied = (await readCopyProgress(connections, plan)).applied;
      return applied;
    });
    const clusters = this.next.plan.clusters.filter(({ name }) =>
      databases.clustersOf(plan.targets).includes(name),
    );
    const caughtUp = clusters.map(async ({ name, members }) => {
      // The subscriptions commit asynchronously. Make one synchronous commit, which flushes their earlier commits too.
      await connections.query(serverOf(name), `SELECT pg_logical_emit_message(true, 'evolve', '')`);
      const [flushed] = await connections.query<{ lsn: string }>(
        serverOf(name),
        'SELECT pg_current_wal_flush_lsn() AS lsn',
      );
      for (const replica of members.filter((member) => member.name !== databases.primaryOf(name)))
        await this.waitFor(`the replica ${replica.name}`, limit, () =>
          this.readReplay(replica, flushed?.lsn),
        );
    });
    await Promise.all(caughtUp);
  }

  async close(): Promise<void> {
    void this.replicas.close();
    await this.connections.close();
  }

  /**
   * Removes the limit on the WAL that replication slots may retain, because copying a large table can exceed that
   * limit, which would invalidate the slot. The user's own limits are saved in `evolve.json`, so that they can be
   * restored.
   */
  private async keepAllLog({ sources }: CopyPlan): Promise<void> {
    const { databases } = this;
    const own = `SELECT setting FROM pg_file_settings WHERE name = 'max_slot_wal_keep_size' AND sourcefile LIKE '%.auto.conf'`;
    const slotLimits: Record<string, string> = {};
    for (const cluster of databases.clustersOf(sources))
      for (const { setting } of await this.connections.query<{ setting: string }>(serverOf(cluster), own))
        slotLimits[cluster] = setting;
    updateRecordedStep(this.shop.site.state, { slotLimits });
    for (const cluster of databases.clustersOf(sources))
      await alterSystem(databases, cluster, ['SET max_slot_wal_keep_size = -1']);
  }

  /**
   * Returns `true` if the replica has replayed the WAL up to `lsn`, or if it is down, because it then serves no stale
   * reads. A replica that does not respond, is starting, or has dropped the connection counts as lagging.
   */
  private async readReplay({ port }: PlannedMember, lsn: string | undefined): Promise<Progress> {
    const isBehind = 'SELECT pg_last_wal_replay_lsn() AS lsn WHERE pg_last_wal_replay_lsn() < $1';
    const asked = this.replicas.query<{ lsn: string }>(String(port), isBehind, [lsn]).then(
      ([row]): Progress => row?.lsn ?? true,
      (error: unknown): Progress => {
        void this.replicas.close();
        return errorCode(error) === 'ECONNREFUSED' || '';
      },
    );
    return Promise.race([asked, delay(silentReplicaMs, '', { ref: false })]);
  }

  /** Polls `read` until it returns `true`. Throws at the deadline, or after `maxStallMs` without progress. */
  private async waitFor(
    what: string,
    { deadlineMs = Infinity, report, pollMs }: { deadlineMs?: number; report?: Report; pollMs?: number },
    read: () => Promise<Progress>,
  ): Promise<void> {
    const { signal } = this.databases;
    const seen = new Set<string>();
    let changedAtMs = performance.now();
    for (let polls = 1; ; polls += 1) {
      const progress = await read();
      if (progress === true) return;
      if (!seen.has(progress)) changedAtMs = performance.now();
      seen.add(progress);
      const stalledMs = performance.now() - changedAtMs;
      if (performance.now() > deadlineMs) throw new Late(`A pause was too short for ${what} to catch up.`);
      if (stalledMs > maxStallMs * this.next.values.postgres.patience)
        throw new Failure(
          `The step has waited for ${what}, without any progress for ${Math.round(stalledMs / 1_000)} s.`,
        );
      if (stalledMs > reportAfterMs) report?.(`${waitingPrefix}${what}`, true);
      await delay(pollMs ?? Math.min(catchUpPollMs + polls / 10, progressPollMs), undefined, { signal });
    }
  }
}
