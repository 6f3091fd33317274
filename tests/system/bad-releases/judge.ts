import type { Truth } from './truth.js';

/**
 * - `dormant`: `watch` has passed a bug that left no trace in the truth. It counts as a miss.
 * - `false-loss`: `watch` has reported lost orders, although the database has every confirmed order.
 */
export type WatchResult =
  | 'found'
  | 'missed'
  | 'dormant'
  | 'passed'
  | 'false-alarm'
  | 'false-loss'
  | 'undecided';

/**
 * - `exact`: no damage is left, and the exit code is 0.
 * - `refused`: the exit code is 1, and no row has changed.
 * - `no-damage`: the stored data adds up, and no row has changed. The customers may still have complaints.
 * - `partial`: the exit code is 1, rows have changed, and no difference has grown.
 */
export type RepairResult = 'exact' | 'refused' | 'no-damage' | 'partial' | 'worse' | 'wrong-exit-code';

export function hasEffect({ damage, complaints }: Truth): boolean {
  return Object.keys({ ...damage, ...complaints }).length > 0;
}

export function judgeWatch(exitCode: number, isHarmless: boolean, truth: Truth, lostOrders = 0): WatchResult {
  if (lostOrders > 0 && truth.complaints['false-confirmation'] === undefined) return 'false-loss';
  if (exitCode === 1) return isHarmless ? 'false-alarm' : 'found';
  if (exitCode !== 0) return 'undecided';
  if (hasEffect(truth)) return 'missed';
  return isHarmless ? 'passed' : 'dormant';
}

export function judgeRepair(exitCode: number, before: Truth, after: Truth): RepairResult {
  const left = Object.entries(after.damage);
  const hasGrown = ([subject, amount]: [string, number]): boolean =>
    Math.abs(amount) > Math.abs(before.damage[subject] ?? 0);
  if (left.some(hasGrown)) return 'worse';
  const isUnchanged = before.checksum === after.checksum;
  if (exitCode !== (left.length === 0 ? 0 : 1)) return 'wrong-exit-code';
  if (left.length > 0) return isUnchanged ? 'refused' : 'partial';
  if (isUnchanged) return 'no-damage';
  return Object.keys(before.damage).length > 0 ? 'exact' : 'worse';
}
