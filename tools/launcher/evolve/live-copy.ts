import { availableParallelism } from 'node:os';
import { setTimeout as delay } from 'node:timers/promises';

import { Failure } from '#client/failure.js';
import { Connections } from '#database/evolve/connections.js';
import { analyzeTargets, type CopyPlan } from '#database/evolve/copy-plan.js';
import {
  enableSubscription,
  prepareReplication,
  readCopyProgress,
  setMark,
} from '#database/evolve/logical-replication.js';
import { connectAsSuperuser } from '../postgres/roles.js';
import type { ShopParts } from '../shop-parts.js';
import { ShopDatabases } from './shop-databases.js';

/** A pause would exceed its limit. It is given up, and tried again. */
export class Late extends Failure {}

const progressPollMs = 200;
const catchUpPollMs = 5;
const silentReplicaMs = 300;
/** A subscription starts two server processes for each table, which keep a core busy. One stays free for the customers. */
const maxCopyingSubscriptions = Math.max(1, availableParallelism() - 1);

/** The copy by logical replication, which follows the sources until the switch. */
export class LiveCopy {
  /** Outside of any transaction. */
  readonly connections: Connections;
  /** By port. */
  private readonly replicas: Connections;

  constructor(
    private readonly shop: ShopParts,
    private readonly plan: CopyPlan,
  ) {
    this.connections = new Connections(new ShopDatabases(shop).connect);
    this.replicas = new Connections((port) => connectAsSuperuser(shop.site.state, Number(port)));
  }

  /** Resolves when all tables are copied. */
  async start(report: (text: string) => void, signal: AbortSignal): Promise<void> {
    const { connections, plan } = this;
    const databases = new ShopDatabases(this.shop);
    await databases.keepAllLog(true);
    const waiting = await prepareReplication(connections, plan, (database) => databases.conninfoOf(database));
    for (;;) {
      const progress = await readCopyProgress(connections, plan, waiting);
      const { tables, readyTables, rowsInProgress, copyingSubscriptions } = progress;
      const rows = rowsInProgress === 0 ? '' : `, ${rowsInProgress.toLocaleString('en-US')} rows of the next`;
      report(`${readyTables} of ${tables} tables${rows}`);
      if (readyTables === tables) break;
      for (const next of waiting.splice(0, maxCopyingSubscriptions - copyingSubscriptions))
        await enableSubscription(connections, next);
      // A table becomes ready when the next commit arrives, which an idle shop would not send.
      await setMark(connections, plan);
      await delay(progressPollMs, undefined, { signal });
    }
    await analyzeTargets(connections, plan);
  }

  /**
   * Resolves when the targets have all that was committed before the call, also on the replicas. There, a session
   * expects its writes from the position of their commit in the source.
   *
   * @param deadlineMs by `performance.now()`
   */
  async catchUp(deadlineMs: number, signal: AbortSignal): Promise<void> {
    const { connections, plan, shop } = this;
    const until = async (what: string, isReached: () => Promise<boolean>): Promise<void> => {
      for (let polls = 1; !(await isReached()); polls += 1) {
        if (performance.now() > deadlineMs) throw new Late(`${what} did not catch up in time.`);
        // Throws if the replication has stopped.
        if (polls % 50 === 0) await readCopyProgress(connections, plan);
        await delay(Math.min(catchUpPollMs + polls / 10, progressPollMs), undefined, { signal });
      }
    };
    await until('The copy', await setMark(connections, plan));
    // The subscriptions commit asynchronously. The second mark flushes their commits.
    await setMark(connections, plan);
    const [source = ''] = plan.sources;
    const [flushed] = await connections.query<{ lsn: string }>(
      source,
      'SELECT pg_current_wal_flush_lsn() AS lsn',
    );
    const isBehind = 'SELECT WHERE pg_last_wal_replay_lsn() < $1';
    for (const { name, port } of shop.current.plan.members.filter((one) => one.port !== shop.primaryPort)) {
      await until(name, async () => {
        const asked = this.replicas.query(String(port), isBehind, [flushed?.lsn]);
        // A replica that is down serves no reads. A silent one counts as behind.
        const rows = await Promise.race([
          asked.catch(() => []),
          delay(silentReplicaMs, [{}], { ref: false }),
        ]);
        return rows.length === 0;
      });
    }
  }

  async close(): Promise<void> {
    void this.replicas.close();
    await this.connections.close();
  }
}
