import type { Harness } from './harnesses.js';
import { expectedTime, type Attempt } from './results.js';

/** A weight, and not a fixed priority, so that a harness whose code never changes still gets its turn. */
const weightOfChange = 4;

export interface SearchState {
  readonly attempts: readonly Attempt[];
  /** The present commit, as `readCommit` names it. */
  readonly commit: string;
  readonly nowMs: number;
  /** Returns the files that have changed since a commit, or undefined if that is unknown. */
  readonly changesSince: (commit: string) => readonly string[] | undefined;
}

export interface Candidate extends ReturnType<typeof expectedTime> {
  readonly harness: Harness;
  /** The last attempt that was not interrupted. */
  readonly last: Attempt | undefined;
  /** True if the harness's code has changed since `last`. */
  readonly hasChanged: boolean;
}

/**
 * Returns the harnesses that can still find something, with the most urgent first: those that have never run, and then
 * those that have waited longest. A harness without a seed is omitted once it has passed on the present commit.
 */
export function rankHarnesses(
  harnesses: readonly Harness[],
  { attempts, commit, nowMs, changesSince }: SearchState,
): Candidate[] {
  const hasChanged = ({ code }: Harness, since: string): boolean =>
    since !== commit &&
    (changesSince(since)?.some((path) => code.some((start) => path.startsWith(start))) ?? true);
  const candidates = harnesses.flatMap((harness): Candidate[] => {
    const last = attempts.findLast(({ unit, outcome }) => unit === harness.name && outcome !== 'unfinished');
    if (harness.withSeed === undefined && last?.outcome === 'passed' && last.commit === commit) return [];
    const time = expectedTime(harness, attempts);
    return [{ harness, last, hasChanged: last !== undefined && hasChanged(harness, last.commit), ...time }];
  });
  const urgencyOf = (one: Candidate): number =>
    one.last === undefined
      ? Number.MAX_VALUE
      : (nowMs - one.last.startedAtMs) * (one.hasChanged ? weightOfChange : 1);
  return candidates.toSorted((one, other) => urgencyOf(other) - urgencyOf(one));
}
