import { histogramRelativeError, type Histogram } from '#protocols/histogram.js';
import type { LoadPlan } from '../load-plan.js';
import { attemptCount, errorCount, type LoadCounts, type LoadResult } from '../load-result.js';
import { hedgeReason } from '../retry-policy.js';

export interface LatencySummary {
  readonly count: number;
  readonly meanMs: number;
  readonly p50Ms: number;
  readonly p90Ms: number;
  readonly p95Ms: number;
  readonly p99Ms: number;
  readonly p999Ms: number;
  readonly maxMs: number;
}

/** Latencies of expected responses, from the scheduled start. */
export function summarizeLatency(histogram: Histogram): LatencySummary {
  const quantileMs = (share: number): number => round(histogram.quantileUs(share) / 1000);
  return {
    count: histogram.count,
    meanMs: round(histogram.meanUs / 1000),
    p50Ms: quantileMs(0.5),
    p90Ms: quantileMs(0.9),
    p95Ms: quantileMs(0.95),
    p99Ms: quantileMs(0.99),
    p999Ms: quantileMs(0.999),
    maxMs: round(histogram.maxUs / 1000),
  };
}

/** Result in the format of --json. */
export function summarizeLoad(result: LoadResult): object {
  const { plan, total, rates, schedule, seconds, backEnds, kinds, sendDelay, clients } = result;
  const { kinds: planned, clientHeaders: _secret, ...told } = plan;
  return {
    plan: { ...told, kinds: planned.map(({ name, weight }) => ({ name, weight })) },
    rates,
    schedule,
    requests: { due: total.due, sent: total.sent, inTime: total.inTime, retries: total.retries },
    attempts: {
      total: attemptCount(total),
      amplification: round(attemptCount(total) / Math.max(1, total.due)),
      repeatedByReason: total.repeated,
      hedges: { sent: total.repeated[hedgeReason] ?? 0, ...total.hedges },
    },
    outcomes: total.outcomes,
    orders: result.orders,
    errors: { total: errorCount(total), byKind: total.errors },
    latency: { ...summarizeLatency(total.latency), relativeError: histogramRelativeError },
    sendDelay: summarizeLatency(sendDelay),
    backEnds: Object.fromEntries(
      [...backEnds].map(([name, histogram]) => [
        name,
        { share: histogram.count / Math.max(1, total.latency.count), ...summarizeLatency(histogram) },
      ]),
    ),
    kinds: Object.fromEntries(
      [...kinds].map(([name, { latency, statuses }]) => [name, { statuses, ...summarizeLatency(latency) }]),
    ),
    clients,
    seconds: seconds.map(summarizeSecond),
  };
}

/** The requests that were scheduled in one second. */
export interface SecondSummary extends LatencySummary, Omit<LoadCounts, 'latency'> {
  /** From 0. */
  readonly second: number;
}

export function summarizeSecond({ latency, ...counts }: LoadCounts, second: number): SecondSummary {
  return { second, ...counts, ...summarizeLatency(latency) };
}

export function describePlan(plan: LoadPlan): string {
  const { loop, durationMs, warmUpMs, seed } = plan;
  const time = `${durationMs / 1000} s after ${warmUpMs / 1000} s of warm-up`;
  const from = `${describeSenders(plan)}, seed ${seed}`;
  if (loop.kind === 'closed')
    return `Closed loop of ${loop.connections} clients for ${time}; ${from}; latencies are measured from sending.`;
  const { shape } = loop;
  const rate =
    shape.kind === 'constant'
      ? `${shape.rate} requests/s`
      : `${shape.kind} from ${shape.rate} to ${shape.peak} requests/s`;
  return `Open loop, ${rate}${loop.arrivals === 'random' ? ' at random times' : ''} for ${time}; ${from}; latencies are measured from the scheduled start.`;
}

function describeSenders({ clients, sharesAddress, isTrustedProxy, workers, pods }: LoadPlan): string {
  if (pods !== undefined)
    return `${clients === 1 ? 'one client' : `${clients} clients`} in ${pods === 1 ? 'one pod' : `${pods} pods`}`;
  const isOne = clients === 1 || (sharesAddress === true && isTrustedProxy !== true);
  return `${isOne ? 'one client address' : `${clients} client addresses`}, ${workers === 1 ? 'one process' : `${workers} processes`}`;
}

/** A sentence on the retries and hedges of the clients; none if they do not retry. */
export function describeAttempts({ plan, total }: LoadResult): string[] {
  if (plan.retry === undefined) return [];
  const attempts = attemptCount(total);
  const { hedgeMs } = plan.retry;
  if (attempts === total.due)
    return [hedgeMs === undefined ? 'No client had to retry.' : 'No request was hedged or retried.'];
  const { [hedgeReason]: hedges, ...retries } = total.repeated;
  const reasons = Object.entries(retries).map(([reason, count]) => `${count} × ${reason}`);
  const sentences = [
    `${total.due} requests took ${attempts} attempts, an amplification of ${(attempts / total.due).toFixed(2)}.`,
  ];
  if (hedges !== undefined)
    sentences.push(
      `Clients hedged ${hedges} after ${hedgeMs} ms, and the hedge won ${total.hedges.won} times.`,
    );
  if (reasons.length > 0) sentences.push(`Clients retried after ${reasons.join(', ')}.`);
  return [sentences.join(' ')];
}

/** Warnings that limit the meaning of the latencies. */
export function describeWarnings({ total, orders }: LoadResult): string[] {
  if (total.latency.count === 0) return ['Nothing was measured: no request got an expected response.'];
  const { confirmed, pending, rejected, rejectedByReason } = orders;
  const all = confirmed + pending + rejected;
  const reasons = Object.entries(rejectedByReason).map(([reason, count]) => `${count} × ${reason}`);
  const warnings = [];
  if (rejected > 0)
    warnings.push(
      `${rejected} of ${all} answered orders were rejected: ${reasons.join(', ')}. The rate and the latencies include them.`,
    );
  if (pending > 0) warnings.push(`${pending} of ${all} answered orders were still pending (status 202).`);
  if (total.hedges.secondOrders > 0)
    warnings.push(
      `${total.hedges.secondOrders} hedged orders were charged twice: the attempt that lost the race also confirmed an order.`,
    );
  return warnings;
}

function round(value: number): number {
  return Math.round(value * 1000) / 1000;
}
