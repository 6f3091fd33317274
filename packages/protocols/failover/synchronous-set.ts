import type { Memory, Seen } from './cluster.js';
import { timings } from './timings.js';
import { protectionOf, relyOnPrimary } from './protection.js';

/** Changes of the synchronous replicas; empty if there are none. */
export type SetChange =
  | { readonly kind: 'remember'; readonly synchronousReplicas: readonly string[] }
  | { readonly kind: 'configure'; readonly names: readonly string[]; readonly applies: boolean }
  | undefined;

interface Shrinking {
  readonly to: readonly string[];
  /** Time at which the primary first reported the setting. */
  readonly sinceMs: number;
  /** End of the log that can contain acknowledged commits of the previous setting. */
  readonly place: bigint | undefined;
}

/**
 * Synchronous replicas. A commit waits for any one replica in the setting of the primary (`ANY 1`). A
 * promotion needs a response from all recorded replicas. The record must therefore always include the
 * setting.
 *
 * To add a replica, the record changes first, then the primary. To remove one, the primary changes first. The
 * record follows when a remaining replica has all commits that the removed one could have confirmed. The set
 * is never empty: without a replica, commits wait.
 */
export class SynchronousSet {
  private shrinking: Shrinking | undefined;
  /** End of the log when the primary of `epoch` was first seen without synchronous replicas under `none`. */
  private switchedOff: { readonly epoch: number; readonly lsn: bigint } | undefined;
  private readonly detachedSinceMs = new Map<string, number>();

  constructor(private readonly members: readonly string[]) {}

  /** @param primary latest response of the primary */
  next(memory: Memory, primary: Seen): SetChange {
    this.noteDetached(memory, primary);
    const replicas = this.members.filter((name) => name !== primary.name);
    if (memory.synchronous === 'none') return this.switchOff(memory, primary, replicas);
    this.switchedOff = undefined;
    const attached = attachedOf(primary).filter((name) => replicas.includes(name));
    const remembered = memory.synchronousReplicas;
    // A primary whose commits do not wait may have acknowledged writes that no replica has.
    if (primary.sending.names.length === 0 && protectionOf(memory) === 'synchronous')
      return { kind: 'remember', synchronousReplicas: relyOnPrimary(memory) };
    const told = remembered.filter((name) => name !== primary.name);
    const newcomers = attached.filter((name) => !told.includes(name));
    if (told.length === 0 || newcomers.length > 0) {
      this.shrinking = undefined;
      const all = told.length === 0 && newcomers.length === 0 ? replicas : newcomers;
      return { kind: 'remember', synchronousReplicas: [...remembered, ...all] };
    }
    const applies = memory.synchronous === 'remote_apply';
    const remaining = told.filter((name) => !this.isGone(name, primary));
    const shrinks = remaining.some((name) => attached.includes(name)) && remaining.length < remembered.length;
    const names = shrinks ? remaining : told;
    if (!isSame(primary.sending.names, names) || primary.sending.applies !== applies) {
      this.shrinking = undefined;
      return { kind: 'configure', names, applies };
    }
    return shrinks ? this.shrink(remaining, primary) : undefined;
  }

  /**
   * The writes that were acknowledged in the synchronous mode keep their guarantee. So the record names the replicas
   * that have these writes, until all replicas do.
   */
  private switchOff(memory: Memory, { lsn, sending }: Seen, replicas: readonly string[]): SetChange {
    const { epoch, synchronousReplicas: remembered } = memory;
    this.shrinking = undefined;
    if (sending.names.length > 0) return { kind: 'configure', names: [], applies: false };
    if (protectionOf(memory) === 'unprotected') return undefined;
    if (this.switchedOff?.epoch !== epoch) this.switchedOff = { epoch, lsn };
    const place = this.switchedOff.lsn;
    const holders = replicas.filter((replica) =>
      sending.attached.some(({ name, flushed }) => name === replica && flushed >= place),
    );
    if (holders.length === replicas.length) return { kind: 'remember', synchronousReplicas: [] };
    const isOutdated = holders.length > 0 && remembered.some((name) => !holders.includes(name));
    return isOutdated ? { kind: 'remember', synchronousReplicas: holders } : undefined;
  }

  private shrink(to: readonly string[], { askedAtMs, lsn, sending }: Seen): SetChange {
    if (this.shrinking === undefined || !isSame(this.shrinking.to, to))
      this.shrinking = { to, sinceMs: askedAtMs, place: undefined };
    const { sinceMs } = this.shrinking;
    if (this.shrinking.place === undefined) {
      if (askedAtMs >= sinceMs + timings.settleMs) this.shrinking = { to, sinceMs, place: lsn };
      return undefined;
    }
    const { place } = this.shrinking;
    const hasAll = sending.attached.some(({ name, flushed }) => to.includes(name) && flushed >= place);
    if (!hasAll) return undefined;
    this.shrinking = undefined;
    return { kind: 'remember', synchronousReplicas: to };
  }

  private noteDetached(memory: Memory, primary: Seen): void {
    // After a start with fewer replicas, the record names some that are no longer members.
    for (const name of new Set([...this.members, ...memory.synchronousReplicas])) {
      if (attachedOf(primary).includes(name)) this.detachedSinceMs.delete(name);
      else if (!this.detachedSinceMs.has(name)) this.detachedSinceMs.set(name, primary.askedAtMs);
    }
  }

  private isGone(name: string, { askedAtMs }: Seen): boolean {
    const sinceMs = this.detachedSinceMs.get(name);
    return sinceMs !== undefined && askedAtMs - sinceMs >= timings.detachedMs;
  }
}

/** Replicas whose confirmation counts for commits now. */
export function confirming(memory: Memory, primary: Seen): number {
  const { names } = primary.sending;
  const { synchronousReplicas } = memory;
  return attachedOf(primary).filter((name) => names.includes(name) && synchronousReplicas.includes(name))
    .length;
}

/** Whether the primary uses the recorded setting. Its lease may begin only then. */
export function isInForce(memory: Memory, { sending, name }: Seen): boolean {
  if (memory.synchronous === 'none') return sending.names.length === 0;
  return (
    sending.names.length > 0 &&
    sending.names.every((one) => one !== name && memory.synchronousReplicas.includes(one)) &&
    sending.applies === (memory.synchronous === 'remote_apply')
  );
}

/** True if the mode is in force, and the record has followed as far as the connected replicas allow. */
export function isSettled(memory: Memory, primary: Seen, members: readonly string[]): boolean {
  if (!isInForce(memory, primary)) return false;
  const attached = attachedOf(primary).filter((name) => members.includes(name)).length;
  const protection = protectionOf(memory);
  if (memory.synchronous === 'none') return protection === 'unprotected' || attached < members.length - 1;
  return protection === 'synchronous' || attached === 0;
}

function attachedOf({ sending }: Seen): string[] {
  return sending.attached.map(({ name }) => name);
}

function isSame(one: readonly string[], other: readonly string[]): boolean {
  return one.length === other.length && one.every((name) => other.includes(name));
}
