import { AdaptiveLimit } from './adaptive-limit.js';

/** A request that asks for admission. The queue calls at most one of its functions, once. */
export interface Applicant {
  /** True if the request may get a stale response instead of a rejection. */
  readonly mayBeStale: boolean;
  /** True for a page with more items than the default. */
  readonly isLarge?: boolean;
  start(): void;
  reject(): void;
}

/** `late`: a stale response is preferred. `overdue`: only a stale response is allowed. */
export type Lateness = 'in-time' | 'late' | 'overdue';

/** The place of a request, first in the queue and then among the requests in flight. */
export class Ticket {
  lateness: Lateness = 'in-time';
  startedAtMs: number | undefined;
  /** The connection, and any work that can outlive it. */
  holders = 1;

  constructor(
    readonly applicant: Applicant,
    readonly arrivedAtMs: number,
  ) {}
}

interface RequestQueueOptions {
  readonly maxInFlight: number;
  /** Time in which a request should be answered, including its wait. */
  readonly inTimeMs: number;
  readonly sheds: () => boolean;
  readonly isCpuBusy: () => boolean;
}

/** Bounds the memory, as a multiple of `maxInFlight`. The front door's limits are lower. */
const maxWaitingFactor = 32;
/** Shares of `inTimeMs`: a request may always wait for the first, and is late after the second. */
const minWaitShare = 1 / 3;
const lateShare = 1 / 2;
/**
 * Acceptable average duration of the work, as shares of `inTimeMs`. While the CPU has room, slow work probably waits for
 * another service, and fewer requests in flight would not make it faster.
 */
const targetShare = { busy: 5 / 6, withRoom: 3 / 2 };
/** A queue that stands for a shorter time is a burst (CoDel's interval). */
const standingMs = 150;
/** Weight of each request in the usual duration. */
const smoothing = 1 / 32;

/**
 * The requests of one kind. They start in the order of their arrival, and are rejected only when they have waited so long
 * that their response would be late. So a client that waits for each response is slowed down, instead of being rejected
 * and returning at once. Large pages wait apart, and take turns with the other requests, so that a flood of either leaves the
 * other a share. Pure: callers pass the time.
 */
export class RequestQueue {
  inFlight = 0;
  /** The last time at which requests waited too long, or slowed each other down. */
  lateAtMs = Number.NEGATIVE_INFINITY;
  readonly limit: AdaptiveLimit;
  /** Since when requests have been waiting without a break. */
  private standsSinceMs: number | undefined;
  private readonly tickets: Ticket[] = [];
  private readonly largeTickets: Ticket[] = [];
  private isTurnOfLarge = false;
  private usualMs = 0;

  constructor(private readonly options: RequestQueueOptions) {
    const { maxInFlight, inTimeMs, isCpuBusy } = options;
    const isAcceptable = (meanMs: number): boolean => meanMs <= inTimeMs * targetShare.busy;
    this.limit = new AdaptiveLimit({
      max: maxInFlight,
      targetMs: (meanMs) => inTimeMs * targetShare[isAcceptable(meanMs) || isCpuBusy() ? 'busy' : 'withRoom'],
    });
  }

  get waiting(): number {
    return this.tickets.length + this.largeTickets.length;
  }

  get isFull(): boolean {
    return this.inFlight >= this.limit.limit && this.options.sheds();
  }

  add(applicant: Applicant, nowMs: number): Ticket {
    const ticket = new Ticket(applicant, nowMs);
    const { maxInFlight, sheds } = this.options;
    if (this.waiting >= maxInFlight * maxWaitingFactor && sheds()) applicant.reject();
    else (applicant.isLarge === true ? this.largeTickets : this.tickets).push(ticket);
    return ticket;
  }

  /**
   * Rejects the overdue requests, and starts up to `maxStarts` others.
   *
   * @param isPaced true if `maxStarts` leaves CPU time to other work, so that there is enough for stale responses
   * @returns the number of requests that have started in time
   */
  advance(nowMs: number, maxStarts: number, isPaced = false): number {
    const { inTimeMs, sheds } = this.options;
    const maxWaitMs = sheds() ? Math.max(inTimeMs * minWaitShare, inTimeMs - this.usualMs) : Infinity;
    const allowsStale = isPaced || this.isFull;
    let started = 0;
    for (;;) {
      const ticket = this.takeNext(started < maxStarts && !this.isFull, nowMs, maxWaitMs);
      if (ticket === undefined) break;
      const waitedMs = nowMs - ticket.arrivedAtMs;
      const isOverdue = waitedMs > maxWaitMs;
      if (ticket.holders === 0) continue;
      if (isOverdue || waitedMs > inTimeMs * lateShare) {
        this.lateAtMs = nowMs;
        if (sheds()) ticket.lateness = isOverdue ? 'overdue' : 'late';
      }
      if (!isOverdue) started += 1;
      if (!isOverdue || (allowsStale && ticket.applicant.mayBeStale)) this.start(ticket, nowMs);
      else ticket.applicant.reject();
    }
    this.standsSinceMs = this.waiting === 0 ? undefined : (this.standsSinceMs ?? nowMs);
    return started;
  }

  noteIfStanding(nowMs: number): void {
    if (nowMs - (this.standsSinceMs ?? nowMs) >= standingMs) this.lateAtMs = nowMs;
  }

  /** Call this once for each holder of the ticket. A request that still waits will not start. */
  release(ticket: Ticket, nowMs: number): void {
    ticket.holders -= 1;
    if (ticket.holders > 0 || ticket.startedAtMs === undefined || ticket.lateness === 'overdue') return;
    const tookMs = nowMs - ticket.startedAtMs;
    this.usualMs += (tookMs - this.usualMs) * smoothing;
    // With few requests, the usual duration remembers an outage for long. So a fast request is no sign of an overload.
    const isSlow = Math.min(tookMs, this.usualMs) > this.options.inTimeMs * lateShare;
    // Slow work that runs alone, or while the CPU has room, waits for another service. Fewer requests would not help it.
    if (isSlow && this.inFlight > 1 && this.options.isCpuBusy()) this.lateAtMs = nowMs;
    this.limit.recordWork(ticket.startedAtMs, nowMs, this.inFlight);
    this.inFlight -= 1;
  }

  /** Takes a ticket out of the queue. Unless `mayStart`, that is only a ticket that is overdue, or whose caller has left. */
  private takeNext(mayStart: boolean, nowMs: number, maxWaitMs: number): Ticket | undefined {
    for (let tried = 0; tried < 2; tried += 1) {
      const tickets = this.isTurnOfLarge ? this.largeTickets : this.tickets;
      this.isTurnOfLarge = !this.isTurnOfLarge;
      const first = tickets[0];
      if (first !== undefined && (mayStart || first.holders === 0 || nowMs - first.arrivedAtMs > maxWaitMs))
        return tickets.shift();
    }
    return undefined;
  }

  /** An overdue request takes no place, since it may only look into the cache. */
  private start(ticket: Ticket, nowMs: number): void {
    ticket.startedAtMs = nowMs;
    if (ticket.lateness !== 'overdue') this.inFlight += 1;
    ticket.applicant.start();
  }
}
