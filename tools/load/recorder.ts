import {
  classify,
  isRejection,
  outcomeAfterUnknown,
  reportedAs,
  type Ending,
} from '#contract/errors/outcome.js';
import { Histogram, type HistogramCounts } from '#protocols/histogram.js';
import { newTable } from '#input/table.js';
import { chosen, isSafeMethod, type RequestKind } from './load-plan.js';
import { newOutcomes, type Outcome, type OutcomeCounts } from './request-outcome.js';
import type { RetryKey } from './retry-policy.js';
import type { ResponseHead } from './wire/response-reader.js';
import type { LossKind, TimedRequest } from './wire/timed-request.js';

/** Counts the outcomes of hedges. The number of hedges that were sent is in `repeated`, under the key `hedgeReason`. */
export type HedgeCounts = {
  /** Hedges whose response ended their request. */
  won: number;
  /** Requests for which both attempts confirmed an order of their own, so that the customer paid twice. */
  secondOrders: number;
};

/** New results of the requests scheduled in one second. */
export interface SecondReport {
  readonly second: number;
  /** Requests taken from the schedule, possibly late if the load tester itself was late. */
  readonly due: number;
  /** Sent before the end of the run. */
  readonly sent: number;
  /** Expected responses before the end of the run. */
  readonly inTime: number;
  readonly retries: number;
  /** Attempts that their client has repeated, by reason. */
  readonly repeated?: Readonly<Record<string, number>>;
  readonly hedges?: Readonly<HedgeCounts>;
  readonly errors: Readonly<Record<string, number>>;
  /** Rejected orders, by reason. */
  readonly rejections?: Readonly<Record<string, number>>;
  /** Requests that had to wait, because their client could open no further connection. */
  readonly overLimit?: number;
  readonly outcomes: Readonly<OutcomeCounts>;
  /** Delay between schedule and sending, and the part of it that the load tester caused. */
  readonly sendDelay: HistogramCounts;
  readonly takeUpDelay: HistogramCounts;
  /** Latencies of expected responses, from the scheduled start, by kind of request. */
  readonly kinds: Readonly<Record<string, HistogramCounts>>;
  readonly backEnds: Readonly<Record<string, HistogramCounts>>;
  readonly statuses: Readonly<Record<string, Readonly<Record<string, number>>>>;
}

/** Number of responses of each back end to each client. */
export type ClientCounts = Readonly<Record<string, Readonly<Record<string, number>>>>;

export const backEndNotTold = 'not told';

class Second {
  due = 0;
  sent = 0;
  inTime = 0;
  retries = 0;
  overLimit = 0;
  readonly repeated = newTable<number>();
  readonly hedges: HedgeCounts = { won: 0, secondOrders: 0 };
  readonly rejections = newTable<number>();
  readonly errors: Record<string, number> = {};
  readonly outcomes = newOutcomes();
  readonly sendDelay = new Histogram();
  readonly takeUpDelay = new Histogram();
  readonly kinds: Record<string, Histogram> = {};
  readonly backEnds = newTable<Histogram>();
  readonly statuses: Record<string, Record<string, number>> = {};

  toReport(second: number): SecondReport {
    const { sendDelay, takeUpDelay, kinds, backEnds, ...rest } = this;
    return {
      second,
      ...rest,
      sendDelay: sendDelay.toCounts(),
      takeUpDelay: takeUpDelay.toCounts(),
      kinds: mapValues(kinds, (histogram) => histogram.toCounts()),
      backEnds: mapValues(backEnds, (histogram) => histogram.toCounts()),
    };
  }
}

/** Counts the results of one process by the second of their schedule. The warm-up is excluded. */
export class Recorder {
  private seconds = new Map<number, Second>();
  private readonly counts: Record<string, Record<string, number>> = {};
  private readonly expected: readonly ReadonlySet<number>[];

  constructor(
    private readonly kinds: readonly RequestKind[],
    private readonly durationMs: number,
    private readonly key: RetryKey = 'same',
    private readonly countsOnArrival = false,
  ) {
    this.expected = kinds.map((kind) => new Set(kind.expected));
  }

  due(request: TimedRequest): void {
    if (request.dueMs < 0) return;
    const second = this.secondOf(request);
    second.due += 1;
    second.takeUpDelay.record((request.takenUpMs - request.dueMs) * 1000);
  }

  sent(request: TimedRequest): void {
    // A retry does not count: the first attempt was sent in time.
    if (request.dueMs < 0 || request.isRetry || request.earlier.length > 0) return;
    const second = this.secondOf(request);
    if (request.sentMs < this.durationMs) second.sent += 1;
    second.sendDelay.record((request.sentMs - request.dueMs) * 1000);
  }

  retried(request: TimedRequest): void {
    if (request.dueMs >= 0) this.secondOf(request).retries += 1;
  }

  repeated(request: TimedRequest, reason: string): void {
    addTo(this.secondOf(request).repeated, reason);
  }

  hedged(request: TimedRequest, result: keyof HedgeCounts): void {
    this.secondOf(request).hedges[result] += 1;
  }

  overLimit(request: TimedRequest): void {
    if (request.dueMs >= 0 && request.earlier.length === 0) this.secondOf(request).overLimit += 1;
  }

  answered(request: TimedRequest, head: ResponseHead, doneMs: number): void {
    if (request.dueMs < 0) return;
    const { status, servedBy, code } = head;
    const second = this.secondOf(this.countsOnArrival ? { dueMs: doneMs } : request);
    const name = this.nameOf(request);
    const statuses = (second.statuses[name] ??= {});
    statuses[status] = (statuses[status] ?? 0) + 1;
    const isExpected = this.isExpected(request, status);
    second.outcomes[this.outcomeOf(request, head)] += 1;
    if (!isExpected) {
      addTo(second.errors, `status ${status}`);
      return;
    }
    if (isRejection(status) && this.kinds[request.kind]?.recorded === undefined)
      addTo(second.rejections, code ?? `status ${status}`);
    const latencyUs = (doneMs - request.dueMs) * 1000;
    const backEnd = servedBy === '' ? backEndNotTold : servedBy;
    (second.kinds[name] ??= new Histogram()).record(latencyUs);
    (second.backEnds[backEnd] ??= new Histogram()).record(latencyUs);
    addTo((this.counts[request.client] ??= newTable()), backEnd);
    if (doneMs < this.durationMs) second.inTime += 1;
  }

  lost(request: TimedRequest, kind: LossKind): void {
    if (request.dueMs < 0) return;
    const second = this.secondOf(request);
    second.outcomes[this.outcomeOf(request, { loss: kind })] += 1;
    addTo(second.errors, kind);
  }

  /** Returns the outcome of a request whose last attempt has this ending. */
  outcomeOf(request: TimedRequest, end: Ending): Outcome {
    const outcome = this.outcomeOfAttempt(request, end);
    if (outcome !== 'failure' || !request.earlier.some(({ isUnknown }) => isUnknown)) return outcome;
    // The rejection of a new key says nothing about the earlier attempt.
    return this.key === 'same' && outcomeAfterUnknown(end) === 'failure' ? 'failure' : 'timeout';
  }

  /** The rule of the contract applies, except that the plan says which statuses are a success. */
  outcomeOfAttempt(request: TimedRequest, end: Ending): Outcome {
    const kind = this.kinds[request.kind];
    const isExpected = end.status !== undefined && this.isExpected(request, end.status);
    const isRead = isSafeMethod(kind?.method);
    if ((isRead || kind?.recorded !== undefined) && isExpected) return 'success';
    const { outcome } = classify(end);
    if (outcome !== 'success' || isExpected) return reportedAs[outcome];
    // An unexpected status below 400 is no success, but a write may have had its effect.
    return isRead ? 'failure' : 'timeout';
  }

  /** Results since the previous call. */
  takeReports(): SecondReport[] {
    const reports = [...this.seconds].map(([number, second]) => second.toReport(number));
    this.seconds = new Map();
    return reports;
  }

  get clients(): ClientCounts {
    return this.counts;
  }

  private isExpected({ kind, choice }: TimedRequest, status: number): boolean {
    if (this.expected[kind]?.has(status) === true) return true;
    return chosen(this.kinds[kind]?.recorded ?? [], choice)?.statuses?.includes(status) === true;
  }

  private nameOf({ kind }: TimedRequest): string {
    return this.kinds[kind]?.name ?? '';
  }

  private secondOf({ dueMs }: Pick<TimedRequest, 'dueMs'>): Second {
    const number = Math.floor(dueMs / 1000);
    const known = this.seconds.get(number);
    if (known !== undefined) return known;
    const second = new Second();
    this.seconds.set(number, second);
    return second;
  }
}

function addTo(counts: Record<string, number>, name: string): void {
  counts[name] = (counts[name] ?? 0) + 1;
}

function mapValues<From, To>(
  values: Readonly<Record<string, From>>,
  change: (value: From) => To,
): Record<string, To> {
  return Object.fromEntries(Object.entries(values).map(([name, value]) => [name, change(value)]));
}
