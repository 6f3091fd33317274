import type { FastifyReply, FastifyRequest } from 'fastify';
import { noLatencies, recordLatency } from '#contract/console/latencies.js';
import {
  observerCorrelationId,
  type LeaseState,
  type NodeState,
  type Pulse,
  type Work,
} from '#contract/console/pulse.js';
import { classify, reportedAs, type ReportedOutcome } from '#contract/errors/outcome.js';
import { currentScope } from '../logging/correlation.js';
import { workTally } from './work-tally.js';

export type CallOutcome = ReportedOutcome;
type Tally = [success: number, failure: number, timeout: number];

const indexOf = { success: 0, failure: 1, timeout: 2 } as const satisfies Record<CallOutcome, number>;

/** @param code the code of the problem in the response, which may promise that the request had no effect */
export function outcomeOfStatus(status: number, code?: string): CallOutcome {
  return reportedAs[classify({ status, code }).outcome];
}

/** Limits the memory, since replaced instances do not return. */
const maxCallees = 100;

/** Counts the public requests and the calls of this process since its start, for `GET /pulse`. */
export class Traffic {
  /** Requests of the public API. */
  inFlight = 0;
  /** Requests whose caller left before the response. They also count as timeouts. */
  abandoned = 0;
  private readonly requests: Tally = [0, 0, 0];
  private requestsMs = 0;
  private readonly latencies = noLatencies();
  private readonly work: Work = { requests: 0, failures: 0, orders: 0, durationMs: 0 };
  private orderDurationMs = 0;
  private readonly calls = new Map<string, Tally>();
  private readonly servers = new Map<string, NodeState>();
  private readonly leases = new Map<string, LeaseState>();
  private cacheReads: [hits: number, misses: number] | undefined;
  /** Term of this process while it is the active coordinator. */
  term: number | undefined;
  /** Member of the store that is its leader, if this process observes the store. */
  storeLeader: string | undefined;
  /** Gets each answered request of the public API, in a process that reports its customers' results. */
  countResult: ((request: FastifyRequest, reply: FastifyReply, tookMs: number) => void) | undefined;
  private readonly pulseListeners: Array<(pulse: Pulse) => void> = [];

  /** Passes each reading of the counters to `listener`, which may add observations that only the console needs. */
  onPulse(listener: (pulse: Pulse) => void): void {
    this.pulseListeners.push(listener);
  }

  /** Runs `probe` after each reading of the counters, one run at a time. It observes a server, and must not reject. */
  probeOnPulse(probe: () => Promise<void>): void {
    let isRunning = false;
    let ended = 0;
    this.onPulse((pulse) => {
      pulse.probes = Math.min(pulse.probes ?? ended, ended);
      if (isRunning) return;
      isRunning = true;
      void probe().then(() => {
        isRunning = false;
        ended += 1;
      });
    });
  }

  /** Counts a public request as in flight. @returns the function that ends it */
  beginRequest(): (outcome: CallOutcome, isServed?: boolean) => void {
    const beganAtMs = performance.now();
    this.inFlight += 1;
    return (outcome, isServed = outcome === 'success') => {
      const tookMs = performance.now() - beganAtMs;
      this.inFlight -= 1;
      this.requests[indexOf[outcome]] += 1;
      this.requestsMs += tookMs;
      if (isServed) recordLatency(this.latencies, tookMs);
    };
  }

  /**
   * Counts an ended call, unless it is a poll without a request, or the console has caused it.
   *
   * @param callee name or address of the process or server that was called
   */
  countCall(callee: string, outcome: CallOutcome): void {
    const { correlationId = '' } = currentScope() ?? {};
    if (correlationId !== '' && correlationId !== observerCorrelationId) this.countMessage(callee, outcome);
  }

  /** Counts a message of a transaction. Its response arrives outside of the request. */
  countMessage(callee: string, outcome: CallOutcome): void {
    const known = this.calls.get(callee);
    if (known !== undefined) known[indexOf[outcome]] += 1;
    else if (this.calls.size < maxCallees) {
      const tally: Tally = [0, 0, 0];
      tally[indexOf[outcome]] = 1;
      this.calls.set(callee, tally);
    }
  }

  /** Counts a request of the public API, or a message about a branch. `tristate run watch` compares versions by them. */
  countWork(result: 'order' | 'failure' | 'other', durationMs: number): void {
    this.work.requests += 1;
    this.work.durationMs += durationMs;
    if (result === 'order') this.work.orders += 1;
    if (result === 'order') this.orderDurationMs += durationMs;
    if (result === 'failure') this.work.failures += 1;
  }

  noteServer(name: string, state: NodeState): void {
    this.servers.set(name, state);
  }

  /** @param state undefined if the server does not claim to be a primary */
  noteLease(server: string, state: LeaseState | undefined): void {
    if (state === undefined) this.leases.delete(server);
    else this.leases.set(server, state);
  }

  countCacheRead(isHit: boolean): void {
    this.cacheReads ??= [0, 0];
    this.cacheReads[isHit ? 0 : 1] += 1;
  }

  pulse(name: string): Pulse {
    const { user, system } = process.cpuUsage();
    const pulse: Pulse = {
      name,
      startedAtMs: Math.round(performance.timeOrigin),
      clockMs: Date.now(),
      cpuMs: Math.round((user + system) / 1_000),
      inFlight: this.inFlight,
      requests: [...this.requests],
      ...(this.abandoned > 0 && { abandoned: this.abandoned }),
      requestsMs: Math.round(this.requestsMs),
      latencies: { ...this.latencies, counts: [...this.latencies.counts] },
      incomingCalls: { ...workTally.calls },
      work: {
        ...this.work,
        durationMs: Math.round(this.work.durationMs),
        orderDurationMs: Math.round(this.orderDurationMs),
      },
      calls: Object.fromEntries(this.calls),
      servers: Object.fromEntries(this.servers),
      ...(this.leases.size > 0 && { leases: Object.fromEntries(this.leases) }),
      ...(this.cacheReads !== undefined && { cacheReads: this.cacheReads }),
      ...(this.term !== undefined && { term: this.term }),
      ...(this.storeLeader !== undefined && { storeLeader: this.storeLeader }),
    };
    for (const listener of this.pulseListeners) listener(pulse);
    return pulse;
  }
}
