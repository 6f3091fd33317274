import type { CompactionResponse, LeaseRevokeResponse } from '#generated/store/rpc.js';
import type { Agreement } from './agreement.js';
import type { LeaseExpiry } from './lease-expiry.js';
import { Refusal } from './refusals.js';
import type { StoreState } from './store-state.js';

/** Each look reads all leases. */
const minPauseMs = 100;
const compactEveryMs = 60_000;

interface HousekeepingParts {
  readonly state: StoreState;
  readonly agreement: Agreement;
  readonly expiry: LeaseExpiry;
  /** Revisions that stay readable; undefined: all, until a client compacts them. */
  readonly keepRevisions: number | undefined;
}

/** Tasks of the leader: it ends leases, and compacts old revisions. */
export class Housekeeping {
  private isBusy = false;
  private compactAtMs = performance.now() + compactEveryMs;
  private isClosed = false;
  private lookedAtMs = Number.NEGATIVE_INFINITY;
  private next: { readonly atMs: number; readonly timer: NodeJS.Timeout } | undefined;

  constructor(private readonly parts: HousekeepingParts) {
    // A look starts the time of the new lease.
    parts.state.leases.onGrant = (): void => this.lookBy(0);
    this.lookBy(0);
  }

  leaderChanged(): void {
    this.parts.expiry.clear();
    this.lookBy(0);
  }

  close(): void {
    this.isClosed = true;
    clearTimeout(this.next?.timer);
  }

  /** Plans a look, unless an earlier one is planned. */
  private lookBy(dueAtMs: number): void {
    const atMs = Math.max(dueAtMs, this.lookedAtMs + minPauseMs);
    if (this.isClosed || (this.next !== undefined && this.next.atMs <= atMs)) return;
    clearTimeout(this.next?.timer);
    const pauseMs = Math.max(0, Math.ceil(atMs - performance.now()) + 1);
    this.next = { atMs, timer: setTimeout(() => void this.look(), pauseMs).unref() };
  }

  private async look(): Promise<void> {
    const { agreement, expiry } = this.parts;
    this.next = undefined;
    this.lookedAtMs = performance.now();
    if (!agreement.isLeader) return;
    if (this.isBusy) return this.lookBy(0);
    this.isBusy = true;
    try {
      if (expiry.findExpired(performance.now()).length > 0) await this.revokeExpired();
      if (performance.now() >= this.compactAtMs) await this.compact();
    } catch (error) {
      // The next look repeats what is still necessary.
      if (!(error instanceof Refusal)) throw error;
    } finally {
      this.isBusy = false;
      this.lookBy(Math.min(expiry.firstEndMs(), this.compactAtMs));
    }
  }

  /**
   * A leader that was paused may have a successor, which has renewed the leases. So it first confirms that it
   * still leads.
   */
  private async revokeExpired(): Promise<void> {
    const { agreement, expiry } = this.parts;
    await agreement.confirmRead();
    if (!agreement.isLeader) return;
    const revocations = expiry
      .findExpired(performance.now())
      .map((ID) => agreement.execute<LeaseRevokeResponse>({ $case: 'revoke', value: { ID } }));
    await Promise.all(revocations);
  }

  private async compact(): Promise<void> {
    this.compactAtMs = performance.now() + compactEveryMs;
    const { state, agreement, keepRevisions } = this.parts;
    const { revision, compactRevision } = state.history;
    if (keepRevisions === undefined || revision - Math.max(compactRevision, 0) < 2 * keepRevisions) return;
    const value = { revision: BigInt(revision - keepRevisions), physical: false };
    await agreement.execute<CompactionResponse>({ $case: 'compact', value });
  }
}
