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
import type { PlannedMember, PlannedStage } from '../plan.js';
import { connectAsSuperuser } from '../postgres/roles.js';
import type { ShopParts } from '../shop-parts.js';
import { alterSystem } from './end-step.js';
import { updateRecordedStep } from './evolve-record.js';
import { serverOf, type ShopDatabases } from './shop-databases.js';
import { Late, type Report } from './waits.js';

const progressPollMs = 200;
const catchUpPollMs = 5;
const silentReplicaMs = 300;
/** A wait outside of a pause is given up after this time without any progress. */
const maxStallMs = 30_000;
/** A phase says what it waits for after this time without progress. */
const reportAfterMs = 2_000;
/** A subscription starts two server processes for each table, which keep a core busy. One stays free for the customers. */
const maxCopyingSubscriptions = Math.max(1, availableParallelism() - 1);

/** `true` when a wait is over. Otherwise a text that changes with each progress. */
type Progress = true | string;

/** The copy by logical replication, which follows the sources until the switch. */
export class LiveCopy {
  /** Outside of any transaction. */
  readonly connections: Connections;
  /** One connection to each replica, under its port. */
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

  /** Resolves when all tables are copied. */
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
      // A table becomes ready when the next commit arrives, which an idle shop would not send.
      await setMark(connections, plan);
      return `${readyTables} ${rowsInProgress}`;
    });
    await analyzeTargets(connections, plan);
  }

  /**
   * Resolves when the targets have all that was committed before the call, on disk and on their replicas. Within one
   * cluster, a session expects its writes on a replica from the position of their commit in the source.
   *
   * @param limit `deadlineMs` by `performance.now()` within a pause; otherwise the wait lasts while it makes progress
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
      // Throws if the replication has stopped.
      if (++polls % 50 === 0) applied = (await readCopyProgress(connections, plan)).applied;
      return applied;
    });
    const clusters = this.next.plan.clusters.filter(({ name }) =>
      databases.clustersOf(plan.targets).includes(name),
    );
    const caughtUp = clusters.map(async ({ name, members }) => {
      // The subscriptions commit asynchronously. This commit flushes their commits.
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

  /** The copy of a large table writes more log than a slot may keep otherwise. */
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

  /** A replica that is down serves no reads. One that is silent, starting, or has restarted counts as behind. */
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
      if (stalledMs > reportAfterMs) report?.(`${waitingPrefix}${what}`);
      await delay(pollMs ?? Math.min(catchUpPollMs + polls / 10, progressPollMs), undefined, { signal });
    }
  }
}
