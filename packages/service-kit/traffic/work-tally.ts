import { Problem } from '#contract/errors/problem.js';
import type { WorkReport } from '#protocols/balancing/outlier-detector.js';

/** Counts the work for customers between two heartbeats, so that the control plane can find a failing instance. */
class WorkTally {
  private served = 0;
  private failed = 0;

  /** A rejection below 500 is correct work. The caller leaves shed load out. */
  countStatus(status: number): void {
    if (status < 500) this.served += 1;
    else this.failed += 1;
  }

  /** Counts the call of another service when it has ended. */
  watch<Reply>(call: Promise<Reply>): Promise<Reply> {
    call.then(this.countReply, this.countError);
    return call;
  }

  take(): WorkReport {
    const { served, failed } = this;
    this.served = this.failed = 0;
    return { served, failed };
  }

  private readonly countReply = (): void => this.countStatus(200);

  private readonly countError = (error: unknown): void => {
    if (!(error instanceof Problem)) this.countStatus(500);
    else if (error.code !== 'overloaded') this.countStatus(error.httpStatus);
  };
}

/** That of this process, for all its servers. */
export const workTally = new WorkTally();
