import type { Key } from './key-range.js';

/** Seconds; etcd's limit. */
export const maxTtl = 9_000_000_000n;

/** Shorter leases become as long as this. etcd's minimum is 2 s with its defaults. */
const minTtl = 1n;

interface Lease {
  readonly id: bigint;
  /** Seconds */
  readonly ttl: bigint;
  /** They are deleted with the lease. */
  readonly keys: Set<Key>;
}

/** The leases with their keys. When they expire is known to the leader alone. */
export class LeaseTable {
  private readonly leases = new Map<bigint, Lease>();
  /** Called after each new lease. */
  onGrant: (() => void) | undefined;

  grant(id: bigint, ttl: bigint): Lease {
    const lease = { id, ttl: ttl < minTtl ? minTtl : ttl, keys: new Set<Key>() };
    this.leases.set(id, lease);
    this.onGrant?.();
    return lease;
  }

  revoke(id: bigint): void {
    this.leases.delete(id);
  }

  find(id: bigint): Lease | undefined {
    return this.leases.get(id);
  }

  all(): Iterable<Lease> {
    return this.leases.values();
  }

  /** Moves a key from one lease to another. 0 is none. */
  move(key: Key, from: bigint, to: bigint): void {
    if (from === to) return;
    this.leases.get(from)?.keys.delete(key);
    this.leases.get(to)?.keys.add(key);
  }

  clear(): void {
    this.leases.clear();
  }
}
