import type { AdmissionConfig } from '../config/admission-config.js';
import { Problem } from '#contract/errors/problem.js';
import { preparesTransactions, type ProtocolName } from '#contract/choices.js';
import { untilSharedBeatMs } from '#protocols/shared-beat.js';
import type { Metrics } from '../metrics/metrics.js';
import type { Settings } from '../settings/settings.js';
import { ThisMachine, type Machine } from './machine.js';
import { PreparedLimit } from './prepared-limit.js';
import { RequestQueue, type Applicant, type Ticket } from './request-queue.js';

export type RequestKind = 'order' | 'read';

/** Created once, since a rejection must be cheap. Most requests now in flight end within the second. */
const overloaded = new Problem('overloaded', undefined, { retryAfterMs: 1_000 });

/** Time in which an order should be answered, as a share of its deadline. Few orders miss the deadline then. */
const orderInTimeShare = 0.3;
const readInTimeMs = 500;

/** Interval of `tick` during requests, and without any. */
export const tickMs = 50;
const idleTickMs = 200;

/** An overload is reported for this time after its last sign, so that several heartbeats carry it. */
export const calmMs = 500;

/**
 * Reads that start in one turn of the event loop. Their promises interleave, so each step runs for the whole batch while
 * its code is in the processor's caches. Larger batches gain little, and orders would wait behind them.
 */
const maxReadsPerTurn = 32;
/**
 * Node accepts only one connection in each turn, and a request on a connection that waits to be accepted is in no queue.
 * So no request starts in a turn with a new connection, for at most this time.
 */
const maxAcceptingMs = 50;

/** Factors by which the reads of a tick change, and the reads that always remain. */
const pace = { decrease: 0.8, increase: 1.1, increaseWithRoom: 1.5, min: 2 };

interface AdmissionParts {
  readonly config: Pick<AdmissionConfig, 'ordersInFlight' | 'readsInFlight'>;
  /** Orders that take longer are answered with 202. */
  readonly orderDeadlineMs: number;
  readonly settings: Pick<Settings, 'sheds'>;
  readonly metrics: Metrics;
  /** Whether the order service as a whole is overloaded. */
  readonly areOrdersOverloaded?: () => boolean;
  readonly machine?: Machine;
}

/**
 * Decides when the requests of a process start. It rejects a request, without any effect, if the response would be late.
 * Otherwise abandoned work would delay work that a caller still waits for (Google, "Site Reliability Engineering", chapter 21).
 *
 * Orders come first. While orders wait and the CPU is busy, each tick starts fewer reads than the previous tick. Otherwise it
 * starts more, so the reads keep probing for the capacity that the orders leave.
 */
export class Admission {
  readonly orders: RequestQueue;
  readonly reads: RequestQueue;
  private readonly preparedLimit: PreparedLimit;
  private readonly machine: Machine;
  private readsPerTick = Infinity;
  private readsInThisTick = 0;
  private isTurnPlanned = false;
  private hasNewConnection = false;
  private advancedAtMs = 0;
  private maxDelayMs = 0;

  constructor(private readonly parts: AdmissionParts) {
    const { config, orderDeadlineMs, settings, machine = new ThisMachine() } = parts;
    const shared = { sheds: () => settings.sheds, isCpuBusy: () => machine.isCpuBusy() };
    const inTimeMs = orderDeadlineMs * orderInTimeShare;
    this.orders = new RequestQueue({ ...shared, maxInFlight: config.ordersInFlight, inTimeMs });
    this.reads = new RequestQueue({ ...shared, maxInFlight: config.readsInFlight, inTimeMs: readInTimeMs });
    this.preparedLimit = new PreparedLimit(orderDeadlineMs);
    this.machine = machine;
  }

  /** Ticks until the process ends. */
  start(): void {
    const isIdle = this.inFlight === 0 && this.readsPerTick === Infinity;
    const pauseMs = isIdle ? untilSharedBeatMs(Date.now(), idleTickMs) : tickMs;
    const dueAtMs = this.machine.nowMs() + pauseMs;
    setTimeout(() => {
      this.tick(Math.max(0, this.machine.nowMs() - dueAtMs));
      this.start();
    }, pauseMs).unref();
  }

  /** Puts a request into its queue. Call `release` when its response has been sent, or its caller has left. */
  enter(kind: RequestKind, applicant: Applicant): Ticket {
    this.planTurn();
    return this.queueOf(kind).add(applicant, this.machine.nowMs());
  }

  release(kind: RequestKind, ticket: Ticket): void {
    const queue = this.queueOf(kind);
    queue.release(ticket, this.machine.nowMs());
    if (queue.waiting > 0) this.planTurn();
  }

  noteConnection(): void {
    this.hasNewConnection = true;
  }

  /**
   * Runs the work of an order that has started. The order keeps its place until the work ends, even if its caller leaves.
   *
   * @throws Problem `overloaded`, before the order has any effect
   */
  async order<T>(ticket: Ticket, work: () => Promise<T>, protocol?: ProtocolName): Promise<T> {
    const prepared = preparesTransactions(protocol) ? this.preparedLimit : undefined;
    // Without a holder, the caller has left, and another order may have got the place.
    if (this.parts.settings.sheds && (ticket.holders === 0 || prepared?.isFull === true))
      throw this.refusal('order');
    const hasPlace = ticket.holders > 0;
    if (hasPlace) ticket.holders += 1;
    const beganAtMs = this.machine.nowMs();
    prepared?.enter(beganAtMs);
    let hasFailed = true;
    try {
      const result = await work();
      hasFailed = false;
      return result;
    } finally {
      prepared?.leave(beganAtMs, this.machine.nowMs(), hasFailed);
      if (hasPlace) this.release('order', ticket);
    }
  }

  /** Updates the pace of the reads, and the metrics. @param delayMs how late the event loop has run this tick */
  tick(delayMs: number): void {
    const nowMs = this.machine.nowMs();
    const { eventLoopDelay, requestsLimit, requestsInFlight } = this.parts.metrics;
    this.maxDelayMs = Math.max(this.maxDelayMs, delayMs);
    eventLoopDelay.observe(delayMs / 1_000);
    for (const kind of ['order', 'read'] as const) {
      const { limit, inFlight } = this.queueOf(kind);
      if (inFlight === 0) limit.recordRest(nowMs);
      requestsLimit.set({ kind }, limit.limit);
      requestsInFlight.set({ kind }, inFlight);
    }
    // A standing queue of reads is normal with many clients, so only their lateness counts.
    this.orders.noteIfStanding(nowMs);
    this.readsPerTick = this.nextReadsPerTick();
    this.readsInThisTick = 0;
    if (this.orders.waiting + this.reads.waiting > 0) this.planTurn();
  }

  /** Requests that wait or run. */
  get inFlight(): number {
    const { orders, reads } = this;
    return orders.inFlight + orders.waiting + reads.inFlight + reads.waiting;
  }

  /** True if the process gets more requests than it completes in time, and sheds load. */
  get isOverloaded(): boolean {
    return this.parts.settings.sheds && this.isRecent(Math.max(this.orders.lateAtMs, this.reads.lateAtMs));
  }

  /** Maximum delay of the event loop since the previous call. */
  takeMaxDelayMs(): number {
    const { maxDelayMs } = this;
    this.maxDelayMs = 0;
    return maxDelayMs;
  }

  /** Counts a rejection, and returns its problem. */
  refusal(kind: RequestKind): Problem {
    this.parts.metrics.requestsShed.inc({ kind, how: 'refused' });
    return overloaded;
  }

  /** Counts a stale response. */
  degraded(): void {
    this.parts.metrics.requestsShed.inc({ kind: 'read', how: 'degraded' });
  }

  private isRecent(atMs: number): boolean {
    return this.machine.nowMs() - atMs < calmMs;
  }

  private nextReadsPerTick(): number {
    const { settings, areOrdersOverloaded } = this.parts;
    if (!settings.sheds) return Infinity;
    const doOrdersWait = this.isRecent(this.orders.lateAtMs) || areOrdersOverloaded?.() === true;
    // The margin leaves room for the fluctuation of the reads.
    const needed = Math.max(pace.min, 1.25 * this.readsInThisTick);
    if (!doOrdersWait && this.readsPerTick > needed) return Infinity;
    // Orders that wait for a slow or stopped service would gain nothing from fewer reads.
    if (!this.machine.isCpuBusy()) return Math.ceil(this.readsPerTick * pace.increaseWithRoom);
    if (!doOrdersWait) return Math.ceil(this.readsPerTick * pace.increase);
    return Math.max(pace.min, Math.floor(Math.min(this.readsPerTick, needed) * pace.decrease));
  }

  private planTurn(): void {
    if (this.isTurnPlanned) return;
    this.isTurnPlanned = true;
    this.machine.soon(() => this.turn());
  }

  private turn(): void {
    const nowMs = this.machine.nowMs();
    const isAccepting = this.hasNewConnection && nowMs - this.advancedAtMs < maxAcceptingMs;
    this.isTurnPlanned = this.hasNewConnection = false;
    const { sheds } = this.parts.settings;
    if (isAccepting && sheds) return this.planTurn();
    const leftInTick = this.readsPerTick - this.readsInThisTick;
    const maxReads = sheds ? Math.min(maxReadsPerTurn, leftInTick) : Infinity;
    this.orders.advance(nowMs, Infinity);
    const started = this.reads.advance(nowMs, maxReads, leftInTick <= maxReadsPerTurn);
    this.readsInThisTick += started;
    this.advancedAtMs = nowMs;
    if (started === maxReadsPerTurn && this.reads.waiting > 0) this.planTurn();
  }

  private queueOf(kind: RequestKind): RequestQueue {
    return kind === 'order' ? this.orders : this.reads;
  }
}
