import type { World } from '../kernel/world.js';

/** Database transaction, in flight or prepared, that may hold locks. */
export interface LockOwner {
  locks: readonly number[];
  /** Its connection is lost, or its process is down: it gets no more locks. */
  isGone: boolean;
}

interface Waiting {
  readonly owner: LockOwner;
  readonly locks: readonly number[];
  readonly granted: () => void;
  cancelTimeout: () => void;
  isOver: boolean;
}

/** PostgreSQL's lock_timeout as the shop sets it. */
export const lockTimeoutMs = 2_000;

/**
 * Row locks of one database. A transaction takes all its locks at once. Deadlocks within one database, which
 * PostgreSQL detects and resolves, are therefore not simulated.
 */
export class LockTable {
  private readonly owners = new Map<number, LockOwner>();
  private waiting: Waiting[] = [];

  constructor(private readonly world: World) {}

  get held(): number {
    return this.owners.size;
  }

  acquire(
    owner: LockOwner,
    wanted: readonly number[],
    granted: () => void,
    timedOut: () => void,
    timeoutMs = lockTimeoutMs,
  ): void {
    if (owner.isGone) return;
    const locks = wanted.filter((lock) => this.owners.get(lock) !== owner);
    if (this.areFree(locks)) {
      this.assignLocks(owner, locks);
      return granted();
    }
    const cancelTimeout = this.world.startTimer(undefined, timeoutMs, () => {
      this.giveUp(waiting);
      if (!owner.isGone) timedOut();
    });
    const waiting: Waiting = { owner, locks, granted, cancelTimeout, isOver: false };
    this.waiting.push(waiting);
  }

  /** A prepared transaction keeps its locks. */
  handOver(from: LockOwner, to: LockOwner): void {
    to.locks = from.locks;
    for (const lock of from.locks) this.owners.set(lock, to);
    from.locks = [];
  }

  release(owner: LockOwner): void {
    if (owner.locks.length === 0) return;
    for (const lock of owner.locks) this.owners.delete(lock);
    owner.locks = [];
    if (this.waiting.length > 0) this.grant();
  }

  /** After a failover, only the prepared transactions hold locks. */
  restart(prepared: Iterable<LockOwner>): void {
    for (const owner of this.owners.values()) owner.locks = [];
    this.owners.clear();
    for (const owner of prepared) for (const lock of owner.locks) this.owners.set(lock, owner);
    this.grant();
  }

  private grant(): void {
    for (const waiting of [...this.waiting]) {
      if (waiting.isOver) continue;
      if (waiting.owner.isGone) this.giveUp(waiting);
      else if (this.areFree(waiting.locks)) {
        this.giveUp(waiting);
        this.assignLocks(waiting.owner, waiting.locks);
        waiting.granted();
      }
    }
  }

  private giveUp(waiting: Waiting): void {
    waiting.isOver = true;
    waiting.cancelTimeout();
    this.waiting = this.waiting.filter((one) => one !== waiting);
  }

  private areFree(locks: readonly number[]): boolean {
    for (const lock of locks) if (this.owners.has(lock)) return false;
    return true;
  }

  private assignLocks(owner: LockOwner, locks: readonly number[]): void {
    owner.locks = [...owner.locks, ...locks];
    for (const lock of locks) this.owners.set(lock, owner);
  }
}
