import type { LeaseTable } from './lease-table.js';

/**
 * When the leases end. Only the leader knows this: keep-alives do not pass through the log. A new leader starts
 * every lease again with its full time, as in etcd.
 */
export class LeaseExpiry {
  private readonly endsAtMs = new Map<bigint, number>();

  constructor(private readonly leases: LeaseTable) {}

  /** Seconds until the lease ends. @returns undefined for a lease that does not exist or has ended */
  renew(id: bigint, nowMs: number): bigint | undefined {
    const lease = this.leases.find(id);
    if (lease === undefined || this.remainingMs(id, nowMs) <= 0) return undefined;
    this.endsAtMs.set(id, nowMs + Number(lease.ttl) * 1_000);
    return lease.ttl;
  }

  remainingMs(id: bigint, nowMs: number): number {
    const ttlMs = Number(this.leases.find(id)?.ttl ?? 0n) * 1_000;
    return (this.endsAtMs.get(id) ?? nowMs + ttlMs) - nowMs;
  }

  /** Starts the time of new leases. @returns the leases that have ended */
  findExpired(nowMs: number): bigint[] {
    for (const id of this.endsAtMs.keys()) if (this.leases.find(id) === undefined) this.endsAtMs.delete(id);
    const expired: bigint[] = [];
    for (const { id, ttl } of this.leases.all()) {
      const endsAtMs = this.endsAtMs.get(id);
      if (endsAtMs === undefined) this.endsAtMs.set(id, nowMs + Number(ttl) * 1_000);
      else if (endsAtMs <= nowMs) expired.push(id);
    }
    return expired;
  }

  /** End of the lease that ends first, unless it is renewed. Infinity without a lease. */
  firstEndMs(): number {
    let firstMs = Number.POSITIVE_INFINITY;
    for (const endsAtMs of this.endsAtMs.values()) firstMs = Math.min(firstMs, endsAtMs);
    return firstMs;
  }

  /** Forgets all times, since another member is the leader. */
  clear(): void {
    this.endsAtMs.clear();
  }
}
