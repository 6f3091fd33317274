import { compareProgress, type Memory, type Seen } from './cluster.js';
import { timings } from './timings.js';
import { afterPromotion, assumeSet } from './protection.js';

/** Failover that an operator has requested. */
export interface Command {
  /** Replica to promote; by default the most advanced one. */
  readonly to: string | undefined;
  readonly askedAtMs: number;
  /** Promotes without waiting for the servers that may have the only copy of acknowledged writes. */
  readonly isForced?: boolean;
  /** The old primary's last WAL position after it was made read-only. The new primary must have all WAL up to there. */
  readonly place?: bigint;
}

export interface ChoiceInput {
  readonly memory: Memory;
  readonly members: readonly string[];
  /** Latest response of every known member. */
  readonly seen: ReadonlyMap<string, Seen>;
  readonly command: Command | undefined;
  /** Time at which the lease of the old primary has expired everywhere. */
  readonly leaseOverAtMs: number;
  readonly nowMs: number;
}

export type Choice =
  | {
      readonly kind: 'chosen';
      readonly name: string;
      readonly why: string;
      /** True if the replica is certain to have every acknowledged write. */
      readonly isLossless: boolean;
      /** After a forced choice, the members whose log is unknown, and may have more. */
      readonly passedOver: readonly string[];
    }
  | { readonly kind: 'nobody'; readonly why: string };

/**
 * Chooses the replica to promote. Only responses after the end of the lease count, because they include every
 * acknowledged write. If a promotion could lose writes, it waits for replicas that may have more.
 */
export function choosePrimary(input: ChoiceInput): Choice {
  const { memory, command, leaseOverAtMs, nowMs } = input;
  if (nowMs < leaseOverAtMs) return nobody('the lease of the old primary is not over');
  const heard = heardOf(input);
  // A replica that refuses connections cannot be promoted. If it may be the only replica with an acknowledged write, its
  // log must still be compared with the other replicas' logs. If its log is the most advanced, no replica is chosen.
  const replicas = heard.filter(
    ({ recovering, refusesConnections }) =>
      recovering && (refusesConnections !== true || requiredOf(input).length > 0),
  );
  const silent = awaitedMembers(input);
  const awaited = silent.length > 0 && command?.isForced !== true ? silent : lateMembers(input, heard);
  if (awaited.length > 0) return nobody(`${awaited.join(', ')} must be heard first`);
  const best = furthestReplica(replicas, command?.to);
  if (best === undefined) return nobody('no replica can be reached');
  if (best.refusesConnections === true) return nobody(`${best.name} accepts no new connections`);
  const target = command?.to ?? best.name;
  if (target !== best.name) {
    const isThere = replicas.some(({ name }) => name === target);
    return nobody(isThere ? `${best.name} has more than ${target}` : `${target} cannot be reached`);
  }
  if (command?.place !== undefined && best.lsn < command.place)
    return nobody(`${best.name} has not received everything from ${memory.primary} yet`);
  const isLossless = silent.length === 0 && hasAllWrites(input, best);
  if (isLossless || command?.isForced !== true)
    return { kind: 'chosen', name: target, why: reasonOf(input), isLossless, passedOver: [] };
  const passedOver = input.members.filter((name) => name !== target && !isWholeReplica(heard, name));
  return { kind: 'chosen', name: target, why: 'forced by command', isLossless, passedOver };
}

/**
 * Returns the silent members that may have the only copy of an acknowledged write. Only a forced promotion does not wait
 * for them. The primary counts as heard only while it is still a replica, because only a replica can be chosen.
 */
export function awaitedMembers(input: ChoiceInput): string[] {
  const heard = heardOf(input);
  return requiredOf(input).filter((name) => !isWholeReplica(heard, name));
}

function requiredOf({ memory, members }: ChoiceInput): readonly string[] {
  const { synchronous, synchronousReplicas, primary } = memory;
  return synchronousReplicas.length > 0 ? synchronousReplicas : assumeSet(synchronous, members, primary);
}

/** True if the most advanced of all required members has every acknowledged write. */
function hasAllWrites({ memory, command }: ChoiceInput, best: Seen): boolean {
  // An epoch that never opened has no row in the tables, so the next epoch inherits its loss.
  if (best.epoch !== memory.epoch && memory.losslessEpoch !== memory.epoch) return false;
  if (command?.place !== undefined) return true;
  return memory.synchronous !== 'none' && memory.synchronousReplicas.length > 0;
}

/** Returns the record of the epoch that begins with a choice. */
export function beginEpoch<M extends Memory>(
  memory: M,
  { name, isLossless, passedOver }: Pick<Choice & { kind: 'chosen' }, 'name' | 'isLossless' | 'passedOver'>,
): M {
  const epoch = memory.epoch + 1;
  const orders = Object.fromEntries(passedOver.map((one) => [one, (memory.cloneOrders[one] ?? 0) + 1]));
  return {
    ...memory,
    epoch,
    primary: name,
    phase: 'failing-over',
    synchronousReplicas: afterPromotion(memory, name),
    losslessEpoch: isLossless ? epoch : undefined,
    cloneOrders: { ...memory.cloneOrders, ...orders },
    ...(passedOver.length > 0 && { setAsideOrders: { ...memory.setAsideOrders, ...orders } }),
  };
}

function reasonOf({ command, seen, memory }: ChoiceInput): string {
  if (command !== undefined) return 'by command';
  const isRefusing = seen.get(memory.primary)?.refusesConnections === true;
  return isRefusing ? 'the primary accepted no new connections' : 'the primary was lost';
}

/**
 * Returns the replica that has the most of the log. In a tie, it prefers a replica that accepts connections, then the
 * replica `wanted`, then the first by name.
 */
function furthestReplica(replicas: readonly Seen[], wanted: string | undefined): Seen | undefined {
  return [...replicas].sort((one, other) => {
    const progress = compareProgress(other, one);
    if (progress !== 0) return progress;
    const refusing = Number(one.refusesConnections === true) - Number(other.refusesConnections === true);
    if (refusing !== 0) return refusing;
    if (one.name === wanted || other.name === wanted) return one.name === wanted ? -1 : 1;
    return one.name < other.name ? -1 : 1;
  })[0];
}

function heardOf({ seen, leaseOverAtMs, nowMs }: ChoiceInput): Seen[] {
  return [...seen.values()].filter(
    ({ askedAtMs }) => askedAtMs >= leaseOverAtMs && nowMs - askedAtMs <= timings.freshMs,
  );
}

/** Members that responded recently, or still replay their own log. The choice waits for them for a limited time. */
function lateMembers(input: ChoiceInput, heard: readonly Seen[]): string[] {
  const { memory, members, seen, command, leaseOverAtMs, nowMs } = input;
  const overForMs = nowMs - leaseOverAtMs;
  return members.filter((name) => {
    const last = seen.get(name);
    if (last === undefined || (name === memory.primary && !last.recovering)) return false;
    const answers = heard.some((one) => one.name === name);
    if (answers) return last.recovering && !last.complete && overForMs < timings.completeMs;
    const wasThere = last.askedAtMs >= leaseOverAtMs - timings.leaseMs;
    return wasThere && overForMs < timings.patienceMs && command?.to !== name;
  });
}

function isWholeReplica(heard: readonly Seen[], name: string): boolean {
  return heard.some((one) => one.name === name && one.recovering && one.complete);
}

function nobody(why: string): Choice {
  return { kind: 'nobody', why };
}
