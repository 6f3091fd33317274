/** The rule that compares contestants which were measured in several rounds. docs/reference/comparing.md explains it. */

/** The best and the worst round of a contestant, by a figure of which less is better. */
export interface RoundRange {
  readonly low: number;
  readonly high: number;
}

/** The lead that a winner needs, such as a `share` of 0.25. `noise` is added to both figures first. */
export interface Margin {
  readonly share: number;
  readonly noise: number;
}

const noMargin: Margin = { share: 0, noise: 0 };

/** A range only widens with more rounds. So each of its ends ignores 1 of 13 rounds, 2 of 17, and so on. */
export const maxOutliers = (rounds: number): number => Math.max(0, Math.floor((rounds - 9) / 4));

export function rangeOf(rounds: readonly number[]): RoundRange {
  const sorted = rounds.toSorted((one, other) => one - other);
  const outliers = maxOutliers(sorted.length);
  return { low: sorted[outliers] ?? NaN, high: sorted.at(-1 - outliers) ?? NaN };
}

/** True if the worst round of `one` is better than the best round of `other`, by the margin. */
export function beats(one: RoundRange, other: RoundRange, { share, noise } = noMargin): boolean {
  return (one.high + noise) * (1 + share) < other.low + noise;
}

/** Returns the contestants that beat a rival, and that no contestant beats. */
export function findWinners<Contestant extends RoundRange>(
  all: readonly Contestant[],
  margin: Margin,
  rivals = all,
): Contestant[] {
  return all.filter(
    (one) =>
      rivals.some((rival) => beats(one, rival, margin)) && !all.some((other) => beats(other, one, margin)),
  );
}

/** One round has no spread, so any difference could be chance. */
export const minRounds = 2;
