import { reductionsOfSchedule, runSchedule, type ScheduleName } from './schedule.js';

/** Call this inside of `inOwnTurn`. Omits one part of a failing schedule after another, as long as the same invariant is still violated. */
export function shrink(name: ScheduleName): ScheduleName {
  const invariant = runSchedule(name).violation?.invariant;
  if (invariant === undefined) return name;
  return reductionsOfSchedule(name).reduce<ScheduleName>((smallest, reduction) => {
    const smaller = { ...smallest, without: [...smallest.without, reduction] };
    return runSchedule(smaller).violation?.invariant === invariant ? smaller : smallest;
  }, name);
}
