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

/** Returns the oldest failure of a harness whose seed has not passed since. A pass with another seed proves nothing. */
export function findOpenFailure(
  { name, withSeed }: Harness,
  attempts: readonly Attempt[],
): Attempt | undefined {
  const own = attempts.filter(({ unit }) => unit === name);
  const mends = (later: Attempt, { seed }: Attempt): boolean =>
    later.outcome === 'passed' && (withSeed === undefined || seed === undefined || later.seed === seed);
  return own.find(
    (attempt, index) =>
      attempt.outcome === 'failed' && !own.slice(index).some((later) => mends(later, attempt)),
  );
}

/**
 * Returns the harnesses that can still find something. Harnesses with an open failure come first, then harnesses that have
 * never run, and then the rest by their wait. A harness without a seed is omitted once it has passed on the present commit.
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
  const hasFailed = ({ harness }: Candidate): number =>
    Number(findOpenFailure(harness, attempts) !== undefined);
  return candidates.toSorted(
    (one, other) => hasFailed(other) - hasFailed(one) || urgencyOf(other) - urgencyOf(one),
  );
}
