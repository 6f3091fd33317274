import type { ClientId } from './known-classes.js';
import type { ObjectId } from './remote-reference.js';

interface Client {
  expiresAtMs: number;
  /** A request that arrives late has a lower number, and is ignored. */
  readonly references: Map<ObjectId, { sequence: bigint; isHeld: boolean }>;
}

export interface HeldLease {
  readonly client: ClientId;
  readonly remainingMs: number;
}

/** The references of other processes to the objects of this one. Each client renews all of its references at once. */
export class Leases {
  private readonly clients = new Map<ClientId, Client>();
  private timer: NodeJS.Timeout | undefined;

  constructor(
    private readonly maxLeaseMs: number,
    private readonly maxClients: number,
    private readonly onExpired: (client: ClientId, released: readonly ObjectId[]) => void,
  ) {}

  /** @returns the duration of the lease, or nothing if there are too many clients */
  renew(
    client: ClientId,
    ids: readonly ObjectId[],
    sequence: bigint,
    requestedMs: number,
  ): number | undefined {
    const known = this.clients.get(client);
    if (known === undefined && this.clients.size >= this.maxClients) return undefined;
    const entry = known ?? { expiresAtMs: 0, references: new Map() };
    const leaseMs = requestedMs > 0 ? Math.min(requestedMs, this.maxLeaseMs) : this.maxLeaseMs;
    entry.expiresAtMs = performance.now() + leaseMs;
    for (const id of ids) mark(entry, id, sequence, true);
    this.clients.set(client, entry);
    this.schedule();
    return leaseMs;
  }

  release(client: ClientId, ids: readonly ObjectId[], sequence: bigint): void {
    const entry = this.clients.get(client);
    if (entry !== undefined) for (const id of ids) mark(entry, id, sequence, false);
  }

  /** The number of clients that refer to an object. */
  countHolders(id: ObjectId): number {
    return [...this.clients.values()].filter(({ references }) => references.get(id)?.isHeld).length;
  }

  /** Clients that hold references. */
  list(): HeldLease[] {
    const nowMs = performance.now();
    return [...this.clients].flatMap(([client, { expiresAtMs, references }]) =>
      [...references.values()].some(({ isHeld }) => isHeld)
        ? [{ client, remainingMs: Math.max(0, expiresAtMs - nowMs) }]
        : [],
    );
  }

  close(): void {
    clearTimeout(this.timer);
    this.clients.clear();
  }

  private schedule(): void {
    clearTimeout(this.timer);
    if (this.clients.size === 0) return;
    const nextMs = Math.min(...[...this.clients.values()].map(({ expiresAtMs }) => expiresAtMs));
    this.timer = setTimeout(() => this.expire(), Math.max(0, nextMs - performance.now()));
    this.timer.unref();
  }

  private expire(): void {
    const nowMs = performance.now();
    for (const [id, client] of this.clients) {
      if (client.expiresAtMs > nowMs) continue;
      this.clients.delete(id);
      const released = [...client.references].flatMap(([object, { isHeld }]) => (isHeld ? [object] : []));
      if (released.length > 0) this.onExpired(id, released);
    }
    this.schedule();
  }
}

function mark({ references }: Client, id: ObjectId, sequence: bigint, isHeld: boolean): void {
  const known = references.get(id);
  if (known === undefined || sequence > known.sequence) references.set(id, { sequence, isHeld });
}
