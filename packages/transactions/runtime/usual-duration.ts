/** The bound keeps a long wait for a lock, or a jump of the clock, from dominating the average. */
const maxSampleMs = 200;
/** The weight of the latest sample in the average. */
const latestWeight = 0.25;

/** A moving average of the durations of a statement. It rises when the database is full. */
export class UsualDuration {
  ms = 0;

  add(sampleMs: number): void {
    this.ms += latestWeight * (Math.min(maxSampleMs, Math.max(0, sampleMs)) - this.ms);
  }
}
