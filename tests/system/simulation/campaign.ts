import type { CommitProtocolName } from '#protocols/commit/catalogue.js';
import { reachablePoints } from './faults/reachable-points.js';
import { actingPoint, Coverage } from './kernel/coverage.js';
import { runSchedule, type ScheduleName } from './schedule.js';

/** Schedules with consecutive seeds. */
export interface Campaign {
  readonly protocol: CommitProtocolName;
  readonly transfers?: boolean | undefined;
  readonly firstSeed: number;
  readonly schedules: number;
}

/** Results as plain numbers, so that threads can send and add them. */
export interface CampaignResult {
  readonly protocol: CommitProtocolName;
  readonly transfers: boolean;
  schedules: number;
  committed: number;
  aborted: number;
  /** 3PC: transactions that diverged. All of them were detected and repaired. */
  diverged: number;
  /** Those of them that the repair had to undo. */
  undone: number;
  /** Requests that were refused because of an overload. */
  refused: number;
  /** `none`: orders with incomplete branches. */
  broken: number;
  /** Number of statements that executed a batch of several branches. */
  batches: number;
  /** Number of database commits lost in failovers, because the replica had not confirmed them yet. */
  lostCommits: number;
  /** Number of effects of faults at each failpoint. */
  readonly hits: number[];
  /** First schedule that violated an invariant. It ends the campaign. */
  failure: ScheduleName | undefined;
}

/** Call this inside of `inOwnTurn`. */
export function runCampaign({ protocol, transfers, firstSeed, schedules }: Campaign): CampaignResult {
  const coverage = new Coverage();
  const total = emptyResult(protocol, transfers);
  for (let seed = firstSeed; seed < firstSeed + schedules; seed++) {
    const name: ScheduleName = { protocol, transfers, seed, without: [] };
    const result = runSchedule(name, { coverage });
    total.schedules += 1;
    total.committed += result.committed;
    total.aborted += result.aborted;
    total.diverged += result.diverged;
    total.undone += result.undone;
    total.refused += result.refused;
    total.broken += result.broken;
    total.batches += result.batches;
    total.lostCommits += result.lostCommits ?? 0;
    if (result.violation === undefined) continue;
    total.failure = name;
    break;
  }
  coverage.hits.forEach((hits, point) => (total.hits[point] = hits));
  return total;
}

export function emptyResult(protocol: CommitProtocolName, transfers = false): CampaignResult {
  const counts = {
    schedules: 0,
    committed: 0,
    aborted: 0,
    diverged: 0,
    undone: 0,
    refused: 0,
    broken: 0,
    batches: 0,
    lostCommits: 0,
  };
  return { protocol, transfers, ...counts, hits: [], failure: undefined };
}

export function addResult(total: CampaignResult, part: CampaignResult): void {
  total.schedules += part.schedules;
  total.committed += part.committed;
  total.aborted += part.aborted;
  total.diverged += part.diverged;
  total.undone += part.undone;
  total.refused += part.refused;
  total.broken += part.broken;
  total.batches += part.batches;
  total.lostCommits += part.lostCommits;
  part.hits.forEach((hits, point) => (total.hits[point] = (total.hits[point] ?? 0) + hits));
  total.failure ??= part.failure;
}

/** Failpoints that the protocol reaches, and those of them without any effect of a fault. */
export function coverageOf({ protocol, transfers, hits }: CampaignResult): {
  reachable: number;
  missed: string[];
} {
  const reachable = reachablePoints(protocol, transfers);
  const missed = reachable.filter((point) => (hits[point] ?? 0) === 0).map((point) => actingPoint(point));
  return { reachable: reachable.length, missed };
}
