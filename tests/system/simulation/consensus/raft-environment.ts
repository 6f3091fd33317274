import type { MemberId } from '#protocols/consensus/raft/messages.js';
import type { Random } from '../kernel/random.js';
import type { NetworkConditions } from './network.js';

/**
 * Circumstances of a schedule. Each bug needs its own, so every schedule draws others: with fixed ones, and random
 * crashes and cuts alone, several known bugs remained hidden.
 */
export interface RaftEnvironment {
  readonly voters: readonly MemberId[];
  readonly faultyMs: number;
  /** Commands in a message. Single ones make it likely that a leader crashes between two entries. */
  readonly maxMessageSize: number;
  /** Elections that are close to each other split their votes. */
  readonly electionSpreadMs: number;
  readonly slowDisk: MemberId | undefined;
  readonly network: NetworkConditions;
  readonly commandEveryMs: number;
  readonly readEveryMs: number;
  /** Mean time between faults at random moments. */
  readonly faultEveryMs: number;
  /** Events after which a member may crash at once. */
  readonly moments: readonly Moment[];
  readonly momentCrashes: number;
  readonly snapshotEvery: number | undefined;
  readonly changesMembers: boolean;
}

/** Right after these events, a crash shows whether a member keeps its promises, and others respect them. */
export type Moment = 'voted' | 'acknowledged' | 'elected' | 'proposed' | 'committed';

const moments: readonly Moment[] = ['voted', 'acknowledged', 'elected', 'proposed', 'committed'];
const names = ['a', 'b', 'c', 'd', 'e'] as const;

export function drawEnvironment(random: Random): RaftEnvironment {
  const voters = names.slice(0, random.pick([3, 3, 4, 5]));
  const isLossy = random.chance(0.5);
  return {
    voters,
    faultyMs: random.between(300, 2_500),
    maxMessageSize: random.pick([1, 8]),
    electionSpreadMs: random.pick([8, 150]),
    slowDisk: random.chance(0.3) ? voters[random.below(voters.length)] : undefined,
    network: {
      minDelayMs: 0.2,
      maxDelayMs: random.pick([1, 10]),
      loss: isLossy ? random.between(0, 0.2) : 0,
      repeats: isLossy ? 0.05 : 0,
      late: random.pick([0, 0.05, 0.2]),
      lateMs: random.pick([20, 400]),
    },
    commandEveryMs: random.pick([10, 40, 150]),
    readEveryMs: random.pick([20, 80]),
    faultEveryMs: random.pick([60, 200, 600]),
    moments: moments.filter(() => random.chance(0.4)),
    momentCrashes: random.pick([0.02, 0.1, 0.4]),
    snapshotEvery: random.chance(0.3) ? 1 + random.below(20) : undefined,
    changesMembers: random.chance(0.2),
  };
}
