import type { Observation } from './observed-process.js';

/** Ten seconds. */
const maxFrames = 20;

/** Share of the recent reads that the cache has answered. */
export class RecentHits {
  private readonly frames: Array<readonly [hits: number, misses: number]> = [];

  /** @returns undefined without a read */
  add(processes: readonly Observation[]): number | undefined {
    const reads = processes.map(readsOf);
    const sum = (index: 0 | 1, counts = reads): number =>
      counts.reduce((total, one) => total + one[index], 0);
    this.frames.push([sum(0), sum(1)]);
    if (this.frames.length > maxFrames) this.frames.shift();
    const [hits, misses] = [sum(0, this.frames), sum(1, this.frames)];
    return hits + misses === 0 ? undefined : Math.round((100 * hits) / (hits + misses));
  }
}

function readsOf({ before, now }: Observation): readonly [hits: number, misses: number] {
  const [hits, misses] = now?.pulse.cacheReads ?? [0, 0];
  if (before === undefined || before.pulse.startedAtMs !== now?.pulse.startedAtMs) return [0, 0];
  const [hitsBefore, missesBefore] = before.pulse.cacheReads ?? [0, 0];
  return [hits - hitsBefore, misses - missesBefore];
}
