/** The requests of a log in their order and at their times, for `--speed`. */
import { Failure } from '#client/failure.js';
import type { LoadPlan } from '#load/load-plan.js';
import type { ParsedRequest } from '#load/requests/parse-request.js';
import { groupRequests } from '#load/requests/request-kinds.js';
import { uniform } from '#load/schedule/request-mix.js';

const spreadPurpose = 9;
/** What one process of the load tester can send. */
const maxRate = 25_000;

export class Timeline {
  /** At the speed of the replay. */
  readonly lengthMs: number;
  private readonly entries: readonly { atMs: number; kind: number; choice: number }[];

  /** @param requests the requests of the kinds */
  constructor(requests: readonly ParsedRequest[], speed: number, seed: number) {
    const timed = groupRequests(requests, false).flatMap(([, members], kind) =>
      members.flatMap(({ logged: { atMs } = {} }, index) =>
        atMs === undefined ? [] : { atMs, kind, choice: (index + 0.5) / members.length },
      ),
    );
    const timesMs = timed.map(({ atMs }) => atMs);
    const [firstMs, lastMs] = [Math.min(...timesMs), Math.max(...timesMs)];
    if (!(lastMs > firstMs))
      throw new Failure(
        '--speed needs a log with different times, from $time_local, $time_iso8601 or $msec. Give --rate instead.',
      );
    // Most logs have whole seconds. Within its second, a request may have come at any time.
    const stepMs = timesMs.every((atMs) => atMs % 1_000 === 0) ? 1_000 : 1;
    this.lengthMs = (lastMs - firstMs + stepMs) / speed;
    if (1_000 * timed.length > maxRate * this.lengthMs)
      throw new Failure(
        `That --speed would send more than ${maxRate} requests a second. Choose a lower one.`,
      );
    this.entries = timed
      .map((one, index) => ({
        ...one,
        atMs: (one.atMs - firstMs + stepMs * uniform(seed, index, spreadPurpose)) / speed,
      }))
      .sort((one, other) => one.atMs - other.atMs);
  }

  /** The mean, in requests per second. */
  get rate(): number {
    return (1_000 * this.entries.length) / this.lengthMs;
  }

  /** Returns the requests of a block that begins at `fromMs`. After its end, the log begins again. */
  cut(
    fromMs: number,
    warmUpMs: number,
    durationMs: number,
  ): { timesMs: number[]; sequence: LoadPlan['sequence'] } {
    const taken = [];
    for (
      let lap = Math.floor((fromMs - warmUpMs) / this.lengthMs);
      lap * this.lengthMs < fromMs + durationMs;
      lap++
    )
      for (const entry of this.entries) {
        const atMs = lap * this.lengthMs + entry.atMs - fromMs;
        if (atMs >= -warmUpMs && atMs < durationMs) taken.push({ ...entry, atMs });
      }
    return { timesMs: taken.map(({ atMs }) => atMs), sequence: taken };
  }
}
