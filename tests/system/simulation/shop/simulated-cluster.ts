import { Problem } from '#contract/errors/problem.js';
import type { ProcessLife } from '../kernel/process-life.js';
import type { World } from '../kernel/world.js';

/** One failure of a cluster. */
export interface Outage {
  /** A branch, or the number of branches for the coordinator's cluster. */
  readonly cluster: number;
  readonly atMs: number;
  /** Time in which the replica gets nothing. */
  readonly cutOffMs: number;
  /** Time without a primary after that. Undefined: the primary lives, and the replica catches up. */
  readonly downMs: number | undefined;
}

/** The content of a database at one moment. */
export interface Snapshot {
  /** Equal for equal content. */
  readonly text: string;
  restore(): void;
}

const unconfirmed = new Problem('write-unconfirmed');
const noPrimary = new Problem('no-primary');
const replaced = new Problem('upstream-unavailable', 'The primary was replaced');

/** They write to the log of the cluster even if they change no row. */
const alwaysWrites = new Set(['confirm-earlier-writes', 'log-write', 'leadership-renew']);

/**
 * The PostgreSQL cluster of one database, with a synchronous replica. While the replica is cut off, the primary shows
 * new commits, and reports them as unconfirmed. A failover loses this end of the log, and nothing of any other cluster.
 */
export class SimulatedCluster {
  epoch = 1;
  /** Counts the failed primaries. A connection belongs to one of them. */
  primaries = 0;
  /** Number of commits that failovers have lost. */
  lostCommits = 0;
  private isDown = false;
  /** What the replica has, while it is cut off. */
  private replica: { readonly snapshot: Snapshot; missing: number } | undefined;
  private readonly listeners: ((epoch: number) => void)[] = [];

  constructor(
    private readonly world: World,
    readonly name: string,
    private readonly takeSnapshot: () => Snapshot,
  ) {}

  onEpoch(life: ProcessLife, listener: (epoch: number) => void): void {
    this.listeners.push((epoch) => life.act(() => listener(epoch)));
  }

  plan({ atMs, cutOffMs, downMs }: Outage): void {
    const { world } = this;
    world.planBackground(undefined, atMs, () => {
      if (world.isHealed || this.isDown || this.replica !== undefined) return;
      world.disturbances += 1;
      world.logLine(`the replica of ${this.name} is cut off`);
      this.replica = { snapshot: this.takeSnapshot(), missing: 0 };
      world.plan(undefined, cutOffMs, () => (downMs === undefined ? this.catchUp() : this.failOver(downMs)));
    });
  }

  /** Undefined if a connection that was opened at this count of `primaries` works. */
  errorOf(primary: number): Problem | undefined {
    if (primary !== this.primaries) return replaced;
    return this.isDown ? noPrimary : undefined;
  }

  /** @throws Problem `write-unconfirmed`, after `execute` has had its effect */
  commit<Result>(statement: string, execute: () => Result): Result {
    const { replica } = this;
    if (replica === undefined) return execute();
    const before = this.takeSnapshot().text;
    const result = execute();
    const hasChanged = this.takeSnapshot().text !== before;
    if (hasChanged) replica.missing += 1;
    if ((hasChanged || alwaysWrites.has(statement)) && this.waitsForReplica()) throw unconfirmed;
    return result;
  }

  /** A planted bug makes the replica asynchronous. */
  waitsForReplica(): boolean {
    return true;
  }

  private catchUp(): void {
    this.world.logLine(`the replica of ${this.name} catches up`);
    this.replica = undefined;
  }

  private failOver(downMs: number): void {
    const { world, replica } = this;
    world.logLine(`the primary of ${this.name} fails, and ${replica?.missing} commits are lost`);
    this.lostCommits += replica?.missing ?? 0;
    this.replica = undefined;
    this.isDown = true;
    this.primaries += 1;
    replica?.snapshot.restore();
    world.plan(undefined, downMs, () => {
      world.logLine(`the replica of ${this.name} is promoted`);
      this.isDown = false;
      this.epoch += 1;
      for (const listener of this.listeners) listener(this.epoch);
    });
  }
}

/** Replaces the content of a map. */
export function refill<Key, Value>(map: Map<Key, Value>, entries: Iterable<readonly [Key, Value]>): void {
  map.clear();
  for (const [key, value] of entries) map.set(key, value);
}
