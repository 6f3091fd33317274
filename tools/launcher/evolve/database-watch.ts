import { setTimeout as delay } from 'node:timers/promises';

import type { EvolveOutage } from '#contract/evolve.js';
import { Connections } from '#database/evolve/connections.js';
import { findOpenTransactions, type OpenTransaction } from '#database/evolve/open-transactions.js';
import type { ShopParts } from '../servers/shop-parts.js';
import { serverOf, ShopDatabases } from './shop-databases.js';
import { Late } from './waits.js';

const pollMs = 250;
/** A transaction that stays open for longer than this is assumed to be another client's, since the shop's are short. */
export const longTransactionMs = 3_000;
/**
 * How long a transaction is still reported as a blocker after it was last seen blocking. A statement stops waiting
 * shortly before its timeout error arrives, and that error should still name the blocker.
 */
const blockerMemoryMs = 2_000;
/** If a primary does not respond for this long, the current phase is interrupted. `postgres.patience` multiplies it. */
const maxSilenceMs = 20_000;

interface SeenTransaction extends OpenTransaction {
  readonly firstSeenAtMs: number;
  readonly blockingAtMs: number;
}

/** Polls the primaries of the running stage during a run, to detect outages and long-running transactions. */
export class DatabaseWatch {
  private readonly outages: EvolveOutage[] = [];
  private readonly databases: ShopDatabases;
  private readonly connections: Connections;
  private transactions: SeenTransaction[] = [];
  private silent = new AbortController();
  private downSinceMs: number | undefined;
  private isClosed = false;

  constructor(private readonly shop: ShopParts) {
    this.databases = new ShopDatabases(shop);
    this.connections = new Connections(this.databases.connect);
    void this.observe();
  }

  /**
   * A signal that aborts when a primary has not responded for `maxSilenceMs`. An aborted signal is replaced with a new
   * signal, so that later work can run.
   */
  get silence(): AbortSignal {
    return this.silent.signal;
  }

  /** Describes the transactions that block a statement of `evolve` now, or did so within `blockerMemoryMs`. */
  get blockers(): string[] {
    return this.describe(
      ({ blockingAtMs, firstSeenAtMs }) =>
        blockingAtMs > firstSeenAtMs && performance.now() - blockingAtMs < blockerMemoryMs,
    );
  }

  /** Describes the transactions that have written data, and have been open for longer than `longTransactionMs`. */
  get longTransactions(): string[] {
    return this.describe(
      ({ hasWritten, firstSeenAtMs }) => hasWritten && performance.now() - firstSeenAtMs > longTransactionMs,
    );
  }

  /** Returns the periods in which a primary was down or unresponsive. An ongoing outage is counted up to now. */
  readOutages(): readonly EvolveOutage[] {
    this.endOutage();
    return this.outages;
  }

  close(): void {
    this.isClosed = true;
    void this.connections.close();
  }

  private describe(isChosen: (transaction: SeenTransaction) => boolean): string[] {
    return this.transactions.filter(isChosen).map(({ description }) => description);
  }

  private async observe(): Promise<void> {
    while (!this.isClosed) {
      const { plan, values } = this.shop.current;
      const askedAtMs = performance.now();
      const asked = Promise.all(
        plan.clusters.map(({ name }) => findOpenTransactions(this.connections, serverOf(name))),
      );
      const limitMs = maxSilenceMs * values.postgres.patience;
      const timer = new AbortController();
      const silence = delay(limitMs, 'silent' as const, { ref: false, signal: timer.signal });
      const found = await Promise.race([asked, silence]).catch(() => 'down' as const);
      timer.abort();
      if (this.isClosed) return;
      if (typeof found !== 'string') this.remember(found.flat());
      // If the stage has changed during the query, the failure is not an outage: a step stops the old stage's servers.
      else if (plan === this.shop.current.plan) this.downSinceMs ??= askedAtMs;
      if (typeof found === 'string') await this.connections.close();
      if (found === 'silent') this.interrupt(limitMs);
      await delay(pollMs, undefined, { ref: false });
    }
  }

  private remember(found: readonly OpenTransaction[]): void {
    const nowMs = performance.now();
    this.endOutage();
    const seen = found.map((transaction): SeenTransaction => {
      const before = this.transactions.find(({ id }) => id === transaction.id);
      const blockingAtMs = transaction.isBlocking ? nowMs : (before?.blockingAtMs ?? -Infinity);
      return { ...transaction, firstSeenAtMs: before?.firstSeenAtMs ?? nowMs, blockingAtMs };
    });
    // `findOpenTransactions` lists a transaction without writes only while it blocks a statement. Remember such a
    // transaction for another `blockerMemoryMs`, so that an error message can still name it.
    const recent = this.transactions.filter(
      (one) =>
        !one.hasWritten &&
        nowMs - one.blockingAtMs < blockerMemoryMs &&
        !seen.some(({ id }) => id === one.id),
    );
    this.transactions = [...seen, ...recent];
  }

  private interrupt(afterMs: number): void {
    const primaries = this.shop.current.plan.clusters.map(({ name }) => this.databases.primaryOf(name));
    const { silent } = this;
    this.silent = new AbortController();
    silent.abort(
      new Late(`PostgreSQL (${primaries.join(', ')}) has not responded for ${afterMs / 1_000} s.`),
    );
  }

  private endOutage(): void {
    if (this.downSinceMs === undefined) return;
    this.outages.push({ cause: 'database', durationMs: Math.round(performance.now() - this.downSinceMs) });
    this.downSinceMs = undefined;
  }
}
