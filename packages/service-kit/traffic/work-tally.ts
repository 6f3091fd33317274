import { classify, isWorthRetrying, type Classification } from '#contract/errors/outcome.js';
import { Problem } from '#contract/errors/problem.js';
import type { Heartbeat } from '#generated/tristate/membership/v1/membership.js';

/** True if the instance has failed at its work. Shed load, and work that is still pending, are no fault of the instance. */
export function isInstanceFault(result: Classification): boolean {
  return isWorthRetrying(result) && result.cause !== 'overloaded' && result.cause !== 'pending';
}

/** Counts the work for customers between two heartbeats, so that the control plane can find a failing instance. */
class WorkTally {
  /** The calls and messages of other services since the start of the process, for the console. */
  readonly calls = { inFlight: 0, ended: 0 };
  private served = 0;
  private failed = 0;

  /** A rejection is correct work, and shed load is no work. @param code of the problem in the response */
  countStatus(status: number, code?: string): void {
    const result = classify({ status, code });
    if (isInstanceFault(result)) this.failed += 1;
    else if (result.cause !== 'overloaded') this.served += 1;
  }

  /** Counts the call of another service when it has ended. */
  watch<Reply>(call: Promise<Reply>): Promise<Reply> {
    this.beginCall();
    call.then(this.countReply, this.countError);
    return call;
  }

  beginCall(): void {
    this.calls.inFlight += 1;
  }

  endCall(): void {
    this.calls.inFlight -= 1;
    this.calls.ended += 1;
  }

  take(): Pick<Heartbeat, 'served' | 'failed'> {
    const { served, failed } = this;
    this.served = this.failed = 0;
    return { served, failed };
  }

  private readonly countReply = (): void => {
    this.endCall();
    this.countStatus(200);
  };

  private readonly countError = (error: unknown): void => {
    this.endCall();
    if (error instanceof Problem) this.countStatus(error.httpStatus, error.code);
    else this.countStatus(500);
  };
}

/** That of this process, for all its servers. */
export const workTally = new WorkTally();
