import { compareProgress, timings, type Memory, type Seen } from './cluster.js';

/** Failover that an operator has requested. */
export interface Command {
  /** Replica to promote; by default the most advanced one. */
  readonly to: string | undefined;
  readonly askedAtMs: number;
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
  | { readonly kind: 'chosen'; readonly name: string; readonly why: string }
  | { readonly kind: 'nobody'; readonly why: string };

/**
 * Chooses the replica to promote. Only responses after the end of the lease count, because they include every
 * acknowledged write. If a promotion could lose writes, it waits for replicas that may have more.
 */
export function choosePrimary(input: ChoiceInput): Choice {
  const { memory, command, leaseOverAtMs, nowMs } = input;
  if (nowMs < leaseOverAtMs) return nobody('the lease of the old primary is not over');
  const heard = [...input.seen.values()].filter((seen) => isHeard(input, seen));
  // A replica that refuses connections cannot be promoted. In a synchronous mode its log must still be compared with
  // the other replicas' logs, because it may be the only replica with an acknowledged write. If its log is the most
  // advanced, no replica is chosen.
  const replicas = heard.filter(
    ({ recovering, refusesConnections }) =>
      recovering && (refusesConnections !== true || memory.synchronous !== 'none'),
  );
  const awaited = missing(input, heard);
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
  return { kind: 'chosen', name: target, why: reasonOf(input) };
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

function isHeard({ leaseOverAtMs, nowMs }: ChoiceInput, { askedAtMs }: Seen): boolean {
  return askedAtMs >= leaseOverAtMs && nowMs - askedAtMs <= timings.freshMs;
}

/** Members whose response is required, always or for a limited time, before the choice. */
function missing(input: ChoiceInput, heard: readonly Seen[]): string[] {
  const { memory, members, seen, command, leaseOverAtMs, nowMs } = input;
  const whole = (name: string): boolean =>
    heard.some((one) => one.name === name && (one.complete || !one.recovering));
  if (memory.synchronous !== 'none') {
    const silent = memory.synchronousReplicas.filter((name) => !whole(name));
    if (silent.length > 0) return silent;
    // Only the old primary is certain to have all acknowledged writes. Any promotion could lose some.
    if (memory.synchronousReplicas.includes(memory.primary) && !isReplica(heard, memory.primary))
      return [memory.primary];
  }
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

function isReplica(heard: readonly Seen[], name: string): boolean {
  return heard.some((one) => one.name === name && one.recovering);
}

function nobody(why: string): Choice {
  return { kind: 'nobody', why };
}
