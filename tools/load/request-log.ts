import { classify, type Cause } from '#contract/errors/outcome.js';
import type { LoggedRequest } from './load-plan.js';
import type { Outcome } from './request-outcome.js';
import type { ResponseHead } from './wire/response-reader.js';
import type { FailedAttempt, LossKind, TimedRequest } from './wire/timed-request.js';

/** A measured request, with or without a response. Its times are milliseconds since the start of the measurement. */
export interface MeasuredRequest {
  readonly number: number;
  /** Index of its kind in the plan. */
  readonly kind: number;
  readonly client: number;
  readonly dueMs: number;
  /** Time of the response, or at which the load tester gave the request up. */
  readonly doneMs: number;
  readonly outcome: Outcome;
  /** Why the last attempt did not succeed. Undefined for a success, and for an unexpected status below 400. */
  readonly cause?: Cause | undefined;
  /** A request has either a status or a loss. */
  readonly status?: number;
  readonly loss?: LossKind;
  /** The process that responded, if the response names it. */
  readonly servedBy?: string;
  /** The shop's error code, for example `out-of-stock` or `overloaded`. */
  readonly code?: string;
  /** Of a confirmed or pending order. */
  readonly orderId?: string;
  /** X-Session of a confirmed order. */
  readonly session?: string;
  /** The attempts before the last one, if there were any. */
  readonly earlier?: readonly FailedAttempt[];
}

/** Records each request of one process. The warm-up is excluded. */
export class RequestLog {
  readonly answers: LoggedRequest[] = [];
  private requests: MeasuredRequest[] = [];

  answered(request: TimedRequest, head: ResponseHead, outcome: Outcome, doneMs: number): void {
    const { number, kind, client, dueMs, sentMs, earlier } = request;
    if (dueMs < 0) return;
    const { status, servedBy, code, orderId, session } = head;
    this.answers.push({ number, kind, status, dueMs, sentMs, doneMs });
    this.requests.push({
      number,
      kind,
      client,
      dueMs,
      doneMs,
      outcome,
      status,
      ...(outcome !== 'success' && { cause: classify(head).cause }),
      ...(servedBy !== '' && { servedBy }),
      ...(code !== undefined && { code }),
      ...(orderId !== undefined && { orderId }),
      ...(session !== undefined && { session }),
      ...(earlier.length > 0 && { earlier }),
    });
  }

  lost(
    { number, kind, client, dueMs, earlier }: TimedRequest,
    loss: LossKind,
    outcome: Outcome,
    doneMs: number,
  ): void {
    if (dueMs >= 0)
      this.requests.push({
        number,
        kind,
        client,
        dueMs,
        doneMs,
        outcome,
        loss,
        cause: classify({ loss }).cause,
        ...(earlier.length > 0 && { earlier }),
      });
  }

  /** The requests that have ended since the previous call. */
  takeRequests(): MeasuredRequest[] {
    const { requests } = this;
    this.requests = [];
    return requests;
  }
}
