import { ServerPool, type ServerPoolParts } from './server-pool.js';

/** The pools of one member of a cluster, one for each database. They are closed together. */
export class ServerPools {
  private readonly pools = new Map<string, ServerPool>();

  constructor(private readonly parts: Omit<ServerPoolParts, 'connectionString' | 'size'>) {}

  /** The pool of one database, opened at its first use. */
  of(connectionString: string, size: number): ServerPool {
    return this.pools.getOrInsertComputed(
      connectionString,
      () => new ServerPool({ ...this.parts, kind: 'cluster-member', connectionString, size }),
    );
  }

  /** Closes all pools at once. The next use opens new ones. */
  destroy(why: 'no-primary' | 'upstream-unavailable'): void {
    for (const pool of this.pools.values()) pool.destroy(why);
    this.pools.clear();
  }

  interrupt(why: 'no-primary'): void {
    for (const pool of this.pools.values()) pool.interrupt(why);
  }

  async close(): Promise<void> {
    const pools = [...this.pools.values()];
    this.pools.clear();
    await Promise.all(pools.map((pool) => pool.close()));
  }
}
