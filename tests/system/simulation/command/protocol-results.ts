import {
  addResult,
  coverageOf,
  emptyResult,
  runCampaign,
  type Campaign,
  type CampaignResult,
} from '../campaign.js';
import {
  addRaftResult,
  emptyRaftResult,
  runRaftCampaign,
  type RaftCampaign,
  type RaftCampaignResult,
} from '../consensus/raft-campaign.js';
import type { ScheduleName } from '../schedule.js';
import { raftReportOf, reportOf } from '../failure-report.js';
import type { SimulatedProtocol } from './simulate-options.js';

/** Schedules of one protocol, as a thread runs them. */
export type Part = Campaign | RaftCampaign;
export type Result = CampaignResult | RaftCampaignResult;

export function partOf(
  protocol: SimulatedProtocol,
  firstSeed: number,
  schedules: number,
  transfers: boolean,
): Part {
  return protocol === 'raft'
    ? { protocol, firstSeed, schedules }
    : { protocol, transfers, firstSeed, schedules };
}

export function runPart(part: Part): Result {
  return part.protocol === 'raft' ? runRaftCampaign(part) : runCampaign(part);
}

export function emptyOf(protocol: SimulatedProtocol, transfers: boolean): Result {
  return protocol === 'raft' ? emptyRaftResult() : emptyResult(protocol, transfers);
}

export function add(total: Result, part: Result): void {
  if (total.protocol === 'raft' && part.protocol === 'raft') addRaftResult(total, part);
  else if (total.protocol !== 'raft' && part.protocol !== 'raft') addResult(total, part);
}

/** History of the first violation, and the commands that repeat it. */
export function reportOfFailure({ failure }: Result): string | undefined {
  if (failure === undefined) return undefined;
  return typeof failure === 'number' ? raftReportOf(failure) : reportOf(failure satisfies ScheduleName);
}

/** Result as the fields of `--json`. */
export function describeResult(result: Result): Record<string, unknown> {
  const violations = result.failure === undefined ? 0 : 1;
  if (result.protocol === 'raft') {
    const { protocol, schedules, elections, committed, reads } = result;
    return { protocol, schedules, elections, committed, reads, violations };
  }
  const { protocol, schedules, committed, aborted, diverged, undone, refused, broken, batches } = result;
  const { reachable, missed } = coverageOf(result);
  const failpoints = { reachable, hit: reachable - missed.length, missed };
  return {
    protocol,
    schedules,
    committed,
    aborted,
    diverged,
    undone,
    refused,
    broken,
    sets: batches,
    failpoints,
    violations,
  };
}

export function linesOf(result: Result, verbose: boolean): string[] {
  const violations = `${result.failure === undefined ? 0 : 1} violations`;
  const start = `${result.protocol.padEnd(5)} ${result.schedules} schedules:`;
  if (result.protocol === 'raft') {
    const { elections, committed, reads } = result;
    return [`${start} ${elections} elections, ${committed} entries committed, ${reads} reads; ${violations}`];
  }
  const { protocol, committed, aborted, diverged, undone, refused, broken, batches } = result;
  const { reachable, missed } = coverageOf(result);
  const more = protocol === '3pc' ? `, ${diverged} diverged and repaired (${undone} undone)` : '';
  const lost = protocol === 'none' || broken > 0 ? `, ${broken} left half done, as it does` : '';
  const together = `${batches} batches of several branches`;
  const hits = `faults at ${reachable - missed.length} of ${reachable} failpoints`;
  return [
    `${start} ${committed} committed, ${aborted} aborted${more}${lost}; ${refused} refusals; ${together}; ${hits}; ${violations}`,
    ...(verbose ? missed.map((point) => `      not hit: ${point}`) : []),
  ];
}
