import type { Memory } from '#protocols/failover/cluster.js';
import { leadershipTimings } from '#protocols/failover/leadership.js';

/** Replicated store, as its clients see it: a record, and a key with a lease that only one instance can hold. */
export class SimulatedStore {
  isAvailable = true;
  private holder: string | undefined;
  private expiresAtMs = 0;

  constructor(
    private readonly disk: { memory: Memory },
    private readonly nowMs: () => number,
    readonly leaseMs: number = leadershipTimings.leaseMs,
  ) {}

  /** Renews the lease of the holder, or takes a free one. */
  hold(instance: string, mayTake: boolean): 'held' | 'not held' {
    if (this.nowMs() >= this.expiresAtMs) this.holder = undefined;
    if (this.holder === undefined && mayTake) this.holder = instance;
    if (this.holder !== instance) return 'not held';
    this.expiresAtMs = this.nowMs() + this.leaseMs;
    return 'held';
  }

  /** Only the holder can change the record. */
  write(instance: string, memory: Memory): boolean {
    if (!this.isAvailable || this.nowMs() >= this.expiresAtMs || this.holder !== instance) return false;
    this.disk.memory = memory;
    return true;
  }

  /** After an election in the store, each lease begins again. */
  returns(): void {
    this.isAvailable = true;
    this.expiresAtMs = this.nowMs() + this.leaseMs;
  }
}
