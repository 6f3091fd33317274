import type { OpenLoop, WorkerPlan } from '../load-plan.js';
import { ArrivalSchedule } from '../schedule/arrival-schedule.js';
import { segmentsOf } from '../schedule/rate-shape.js';
import { newPicker, uniform } from '../schedule/request-mix.js';
import type { TimedRequest } from '../wire/timed-request.js';

const noAttempts: TimedRequest['earlier'] = [];
/** `newPicker()` uses the numbers below. */
const arrivalPurpose = 4;

/** Creates the request with a given number. */
export function newRequestMaker(
  plan: WorkerPlan,
): (number: number, dueMs: number, takenUpMs: number) => TimedRequest {
  const { hotClientShare, clients } = plan;
  const weights = plan.kinds.map(({ weight }) => weight);
  const mix = { weights, clients, ...(hotClientShare !== undefined && { hotClientShare }) };
  const pick = newPicker(mix, plan.seed);
  return (number, dueMs, takenUpMs) => {
    const picked = pick(number);
    const { kind, choice } = plan.sequence?.[number % plan.sequence.length] ?? picked;
    return {
      number,
      kind,
      client: picked.client,
      choice,
      dueMs,
      takenUpMs,
      startMs: dueMs,
      earlier: noAttempts,
      sentMs: NaN,
      isRetry: false,
    };
  };
}

/** Schedule of a run, preceded by the warm-up at negative times. */
export class RunSchedule {
  private readonly schedule: ArrivalSchedule;
  /** The latest random arrival, and its place in the regular schedule. */
  private readonly latest = { number: -1, place: 0 };

  constructor(
    private readonly loop: OpenLoop,
    private readonly plan: Pick<WorkerPlan, 'durationMs' | 'warmUpMs' | 'seed'>,
  ) {
    const segments = segmentsOf(loop.shape, plan.durationMs);
    const from = segments[0]?.from ?? 0;
    this.schedule = new ArrivalSchedule([{ lengthMs: plan.warmUpMs, from, to: from }, ...segments]);
  }

  /** Infinity after the last request. The numbers of successive calls must not decrease. */
  dueMs(number: number): number {
    if (this.loop.timesMs !== undefined) return this.loop.timesMs[number] ?? Infinity;
    const place = this.loop.arrivals === 'random' ? this.randomPlace(number) : number;
    if (place >= this.schedule.total) return Infinity;
    const dueMs = this.schedule.dueMs(place) - this.plan.warmUpMs;
    return dueMs < this.plan.durationMs ? dueMs : Infinity;
  }

  /** Exponential gaps with the mean 1. Every process adds up all of them, so their number changes nothing. */
  private randomPlace(number: number): number {
    const { latest } = this;
    while (latest.number < number)
      latest.place -= Math.log(1 - uniform(this.plan.seed, ++latest.number, arrivalPurpose));
    return latest.place;
  }
}
