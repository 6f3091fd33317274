import { setTimeout as delay } from 'node:timers/promises';

import type { EvolveOutage } from '#contract/evolve.js';
import { Connections } from '#database/evolve/connections.js';
import { findOpenTransactions, type OpenTransaction } from '#database/evolve/open-transactions.js';
import type { ShopParts } from '../shop-parts.js';
import { serverOf, ShopDatabases } from './shop-databases.js';
import { Late } from './waits.js';

const pollMs = 250;
/** A transaction of the shop ends sooner. */
export const longTransactionMs = 3_000;
/** A transaction is still named this long after it was last seen blocking, since the wait ends before its error arrives. */
const blockerMemoryMs = 2_000;
/** A primary that is silent for this long interrupts the current phase. */
const maxSilenceMs = 20_000;

interface SeenTransaction extends OpenTransaction {
  readonly firstSeenAtMs: number;
  readonly blockingAtMs: number;
}

/** Observes the primaries of the running stage during a run: whether they respond, and which transactions stay open. */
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

  /** Aborts when a primary has been silent for too long. Later work gets a new signal. */
  get silence(): AbortSignal {
    return this.silent.signal;
  }

  /** The transactions for which a statement of the run waits now, or has just waited. */
  get blockers(): string[] {
    return this.describe(
      ({ blockingAtMs, firstSeenAtMs }) =>
        blockingAtMs > firstSeenAtMs && performance.now() - blockingAtMs < blockerMemoryMs,
    );
  }

  /** The transactions that have written, and stay open. */
  get longTransactions(): string[] {
    return this.describe(
      ({ hasWritten, firstSeenAtMs }) => hasWritten && performance.now() - firstSeenAtMs > longTransactionMs,
    );
  }

  /** The times in which a primary was down or silent. One that still lasts counts up to now. */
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
      // The servers of a former stage stop after its step.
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
    // A transaction that only holds locks is listed only while it blocks.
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
