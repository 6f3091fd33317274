/**
 * The model of a balance, a stock or a shipment. Each deal changes the amount at some moment between its first request
 * and the first report of its outcome. A read is right if it shows the amount of a moment that its level allows.
 */
import type { Exchange } from '../history.js';
import type { ToldDeal } from './told-deals.js';

export interface Change {
  readonly delta: number;
  readonly startedAtMs: number;
  /** From this time on, the change is part of the amount if `isKept`, and otherwise it is not. */
  readonly settledAtMs: number;
  readonly isKept: boolean;
  /** False if a read cannot show the change before it is settled. This is the isolation of an aborted deal. */
  readonly isVisible: boolean;
  /** True if the unsettled change may cause a refusal. A reservation of money does that without being visible. */
  readonly isReserved: boolean;
  /** True if the amount can have any value until the change is settled, as during a loss or before a repair. */
  readonly isDoubtful: boolean;
  /** Undefined for the creation of the account or product. */
  readonly deal?: ToldDeal;
  /** The requests that begin and settle the change. */
  readonly exchanges: readonly Exchange[];
}

/** A period in which no change begins or is settled. It lasts until the next segment. */
interface Segment {
  readonly fromMs: number;
  /** The sum of all settled changes that are kept. */
  readonly settled: number;
  readonly unsettled: readonly Change[];
}

/** With more unsettled changes than this, only the lower and upper bound of their sum is checked. */
const maxCombinedChanges = 14;

export class Amount {
  private readonly segments: Segment[] = [{ fromMs: -Infinity, settled: 0, unsettled: [] }];

  constructor(readonly changes: readonly Change[]) {
    const steps = changes
      .filter(({ startedAtMs }) => startedAtMs < Infinity)
      .flatMap((change) => [
        { atMs: change.startedAtMs, change, settles: false },
        { atMs: change.settledAtMs, change, settles: true },
      ])
      .filter(({ atMs }) => atMs < Infinity)
      .sort((one, other) => (one.atMs === other.atMs ? 0 : one.atMs - other.atMs));
    for (const { atMs, change, settles } of steps) {
      const { settled, unsettled } = this.segments.at(-1)!;
      this.segments.push({
        fromMs: atMs,
        settled: settled + (settles && change.isKept ? change.delta : 0),
        unsettled: settles ? unsettled.filter((other) => other !== change) : [...unsettled, change],
      });
    }
  }

  /**
   * Returns the earliest moment of the period at which the amount can have been `value`, or undefined if there is no
   * such moment.
   *
   * @param isKnown true for a change whose outcome the value must show, even at a moment before it was settled
   */
  findMoment(
    value: number,
    fromMs: number,
    untilMs: number,
    isKnown: (change: Change) => boolean,
  ): number | undefined {
    for (const { fromMs: atMs, settled, unsettled } of this.during(fromMs, untilMs)) {
      let rest = value - settled;
      const optional: number[] = [];
      for (const change of unsettled) {
        if (isKnown(change)) rest -= change.isKept ? change.delta : 0;
        else if (change.isVisible) optional.push(change.delta);
      }
      if (unsettled.some(({ isDoubtful }) => isDoubtful) || isSumOfSome(rest, optional))
        return Math.max(atMs, fromMs);
    }
    return undefined;
  }

  /** Returns the unsettled changes of confirmed deals without which no moment of the period explains `value`. */
  listShown(value: number, fromMs: number, untilMs: number): Change[] {
    const [{ unsettled }] = this.during(fromMs, fromMs);
    return unsettled.filter((change) => {
      if (!change.isKept || change.isDoubtful) return false;
      const isKnown = (other: Change): boolean => other === change;
      // If the change is absent, the other changes alone add up to `value`.
      const untilSettledMs = Math.min(untilMs, change.settledAtMs);
      return this.findMoment(value + change.delta, fromMs, untilSettledMs - 1e-6, isKnown) === undefined;
    });
  }

  /** Returns the lowest amount that can have been available to `deal` in the period. */
  minAvailable(deal: ToldDeal, fromMs: number, untilMs: number): number {
    let min = Infinity;
    for (const { settled, unsettled } of this.during(fromMs, untilMs)) {
      if (unsettled.some(({ isDoubtful }) => isDoubtful)) return -Infinity;
      const taken = unsettled.filter(
        (change) => change.deal !== deal && change.isReserved && change.delta < 0,
      );
      min = Math.min(min, settled + sum(taken.map(({ delta }) => delta)));
    }
    return min;
  }

  private *during(fromMs: number, untilMs: number): Generator<Segment> {
    const { segments } = this;
    const first = segments.findLastIndex((segment) => segment.fromMs <= fromMs);
    for (let index = first; index < segments.length && segments[index].fromMs <= untilMs; index += 1)
      yield segments[index];
  }
}

const sum = (numbers: readonly number[]): number => numbers.reduce((total, number) => total + number, 0);

function isSumOfSome(target: number, numbers: readonly number[]): boolean {
  const isInRange =
    target >= sum(numbers.filter((number) => number < 0)) &&
    target <= sum(numbers.filter((number) => number > 0));
  if (!isInRange || numbers.length === 0 || numbers.length > maxCombinedChanges) return isInRange;
  const [first, ...others] = numbers;
  return isSumOfSome(target, others) || isSumOfSome(target - first, others);
}
