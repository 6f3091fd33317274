import { failpoints, type Failpoint } from '#protocols/commit/failpoints.js';

const indexOf = new Map<string, number>(failpoints.map((point, index) => [point, index]));

/** Failpoints are numbers here, because each schedule passes hundreds of them. */
export function pointIndex(point: Failpoint): number {
  const index = indexOf.get(point);
  if (index === undefined) throw new Error(`There is no failpoint ${point}`);
  return index;
}

export function actingPoint(index: number): Failpoint {
  const point = failpoints[index];
  if (point === undefined) throw new Error(`There is no failpoint of number ${index}`);
  return point;
}

/** Number of effects of faults at each failpoint. */
export class Coverage {
  readonly hits = new Uint32Array(failpoints.length);
}
