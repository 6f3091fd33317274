import pg from 'pg';

import { withConnections, type Connect, type Connections } from '#database/evolve/connections.js';
import { dropPublications, dropSubscriptions } from '#database/evolve/logical-replication.js';
import { sourcesOf, targetsOf } from '#database/evolve/moves.js';
import { planCopy } from '#database/evolve/copy-plan.js';
import { blockWrites, fenceSources, liftFences, readFence } from '#database/evolve/write-fence.js';
import { recovery } from '#protocols/evolve/step.js';
import { asSuperuser, connectAsSuperuser, forgetPassword, passwordOf, superuser } from '../postgres/roles.js';
import type { ShopParts } from '../shop-parts.js';
import { readEvolveRecord, updateRecordedRun } from './evolve-record.js';

const lockTimeoutMs = 10_000;

/** The databases of a running shop, as their superuser. */
export class ShopDatabases {
  constructor(private readonly shop: ShopParts) {}

  readonly connect: Connect = async (database) => {
    const client = await connectAsSuperuser(this.shop.site.state, this.shop.primaryPort, database);
    // Autovacuum gives up its lock after this time, which would otherwise add a second to a pause.
    await client.query(`SET deadlock_timeout = '20ms'`);
    return client;
  };

  use<T>(work: (connections: Connections) => Promise<T>): Promise<T> {
    return withConnections(this.connect, work);
  }

  conninfoOf(database: string): string {
    const password = passwordOf(this.shop.site.state, superuser);
    return `host=127.0.0.1 port=${this.shop.primaryPort} dbname=${database} user=${superuser} password=${password}`;
  }

  async query<Row extends pg.QueryResultRow>(text: string, values: unknown[] = []): Promise<Row[]> {
    const { site, primaryPort } = this.shop;
    return asSuperuser(
      site.state,
      primaryPort,
      async (client) => (await client.query<Row>(text, values)).rows,
    );
  }

  /** Those of the names that exist. */
  async existing(names: readonly string[]): Promise<string[]> {
    // A database whose DROP was interrupted has the limit -2, and accepts no connections.
    const text =
      'SELECT datname FROM pg_database WHERE datname = ANY ($1) AND datconnlimit <> -2 ORDER BY datname';
    return (await this.query<{ datname: string }>(text, [names])).map(({ datname }) => datname);
  }

  async drop(names: readonly string[]): Promise<void> {
    for (const name of names) {
      await this.query(`DROP DATABASE IF EXISTS ${pg.escapeIdentifier(name)} WITH (FORCE)`);
      forgetPassword(this.shop.site.state, name);
    }
  }

  /** The copy of a large table writes more log than a slot may keep otherwise. */
  async keepAllLog(isKept: boolean): Promise<void> {
    await this.query(
      `ALTER SYSTEM ${isKept ? 'SET max_slot_wal_keep_size = -1' : 'RESET max_slot_wal_keep_size'}`,
    );
    await this.query('SELECT pg_reload_conf()');
  }

  /**
   * Ends the recorded step, whatever it has reached: only the targets accept writes if it has switched, and otherwise
   * only the sources. Idempotent.
   */
  async endRecordedStep(): Promise<void> {
    const { state } = this.shop.site;
    const { step } = readEvolveRecord(state).run ?? {};
    if (step === undefined) return;
    const [sources, targets] = [sourcesOf(step.moves), await this.existing(targetsOf(step.moves))];
    const isUndone = recovery(step) === 'undo';
    await this.use(async (connections) => {
      await liftFences(connections, isUndone ? sources : targets);
      await dropSubscriptions(connections, targets);
      await dropPublications(connections, sources);
      const fences = await Promise.all(sources.map((source) => readFence(connections, source)));
      if (isUndone || !fences.includes(undefined)) return;
      // Only the method `unfenced` switches before its sources are read-only.
      const plan = await planCopy(connections, step.moves);
      await blockWrites(connections, plan, lockTimeoutMs);
      await fenceSources(connections, plan, step.to);
    });
    if (isUndone) await this.drop(targetsOf(step.moves));
    if (step.moves.length > 0) await this.keepAllLog(false);
    // Replicas of a step that was undone.
    if (this.shop.current.plan.members.length === 0)
      await this.query(
        `SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_type = 'physical'`,
      );
    updateRecordedRun(state, { step: undefined });
  }
}
