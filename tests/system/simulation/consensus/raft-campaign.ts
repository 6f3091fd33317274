import { runRaftSchedule } from './raft-schedule.js';
import type { NewRaft } from './simulated-cluster.js';

/** Schedules with consecutive seeds. */
export interface RaftCampaign {
  readonly protocol: 'raft';
  readonly firstSeed: number;
  readonly schedules: number;
  /** Faulty implementation, for tests that must find its bug. */
  readonly newRaft?: NewRaft<number>;
}

/** Results as plain numbers, so that threads can send and add them. */
export interface RaftCampaignResult {
  readonly protocol: 'raft';
  schedules: number;
  elections: number;
  committed: number;
  reads: number;
  /** Seed of the first schedule that violated a property. It ends the campaign. */
  failure: number | undefined;
}

export function emptyRaftResult(): RaftCampaignResult {
  return { protocol: 'raft', schedules: 0, elections: 0, committed: 0, reads: 0, failure: undefined };
}

export function runRaftCampaign({ firstSeed, schedules, newRaft }: RaftCampaign): RaftCampaignResult {
  const total = emptyRaftResult();
  for (let seed = firstSeed; seed < firstSeed + schedules; seed++) {
    const { elections, committed, reads, violation } = runRaftSchedule({ seed, newRaft });
    total.schedules += 1;
    total.elections += elections;
    total.committed += committed;
    total.reads += reads;
    if (violation === undefined) continue;
    total.failure = seed;
    break;
  }
  return total;
}

export function addRaftResult(total: RaftCampaignResult, part: RaftCampaignResult): void {
  total.schedules += part.schedules;
  total.elections += part.elections;
  total.committed += part.committed;
  total.reads += part.reads;
  total.failure ??= part.failure;
}
