import type { LoadPlan, RequestKind } from '#load/load-plan.js';
import { runLoad } from '#load/run-load.js';
import { Histogram } from '#protocols/histogram.js';
import { sumOf } from '../sum-of-counts.js';

/** A closed loop: each client has one connection, and sends its next request after the response. */
export interface BenchLoad {
  readonly port: number;
  readonly clients: number;
  /** Duration of the measurement. A warm-up of one second comes first. */
  readonly seconds: number;
  /** The bearer tokens of the customers over whom the clients are distributed. */
  readonly tokens: readonly string[];
  readonly requests: Omit<RequestKind, 'name' | 'weight'>;
}

export interface LoadResult {
  /** The rate and the latencies count only the responses with an expected status. */
  readonly perSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  /** Number of requests by HTTP status, or by the reason of a missing response. It includes the warm-up. */
  readonly statuses: Readonly<Record<string, number>>;
  /** Number of expected responses by their header X-Read-From. */
  readonly servers: Readonly<Record<string, number>>;
  /** CPU time of the load tester, as a share of one core. */
  readonly cpuShare: number;
}

/** Returns the requests that place one of these orders, of which only the confirmed orders count. */
export function ordersOf(bodies: readonly string[]): BenchLoad['requests'] {
  return { method: 'POST', paths: ['/api/orders'], bodies, expected: [201] };
}

export async function generateLoad({
  port,
  clients,
  seconds,
  tokens,
  requests,
}: BenchLoad): Promise<LoadResult> {
  const plan: LoadPlan = {
    host: '127.0.0.1',
    port,
    kinds: [{ ...requests, name: 'bench', weight: 1 }],
    loop: { kind: 'closed', connections: clients },
    // The load tester does not count its own warm-up, but the books and the CPU time of the shop include every order.
    warmUpMs: 0,
    durationMs: 1_000 * (1 + seconds),
    timeoutMs: 15_000,
    seed: Math.floor(Math.random() * 2 ** 31),
    clients: Math.min(clients, tokens.length),
    clientHeaders: tokens.map((token) => `Authorization: Bearer ${token}`),
    groupHeader: 'x-read-from',
    workers: 1,
    // All clients send their first request in the warm-up. If responses take seconds, these requests are most of the run.
    countsOnArrival: true,
  };
  let cpuUs = 0;
  const load = await runLoad(plan, {
    onMessage: (message) => message.kind === 'end' && (cpuUs = message.cpuUs ?? 0),
  });
  const measured = load.seconds.slice(1, 1 + Math.ceil(seconds));
  const latency = new Histogram();
  for (const second of measured) latency.add(second.latency.toCounts());
  const losses = Object.entries(load.total.errors).filter(([kind]) => !kind.startsWith('status '));
  return {
    perSecond: measured.reduce((sum, { inTime }) => sum + inTime, 0) / seconds,
    p50Ms: latency.quantileUs(0.5) / 1_000,
    p99Ms: latency.quantileUs(0.99) / 1_000,
    statuses: { ...load.kinds.get('bench')?.statuses, ...Object.fromEntries(losses) },
    servers: sumOf(measured.map(({ backEndCounts }) => backEndCounts)),
    cpuShare: cpuUs / 1_000 / plan.durationMs,
  };
}
