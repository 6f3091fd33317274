/** Measures each server alone, and derives the weights and the rate of a comparison. */
import { setTimeout as delay } from 'node:timers/promises';
import { median } from '#load/median.js';
import type { OwnServer } from './nginx/candidate.js';
import { sum } from './rule/figures.js';
import type { NginxBlock } from './test-bed.js';

export interface AloneResult extends OwnServer {
  /** Median latency of one request at a time. */
  readonly latencyMs: number;
  /** Responses per second. */
  readonly capacity: number;
  /** True if the search ended before the server was full, so the capacity is only a lower bound. */
  readonly isAtCeiling: boolean;
  /** The lowest and the highest result of the long probes, if there were several. */
  readonly capacityRange?: { readonly min: number; readonly max: number };
  /** False if the capacity is only a rough figure, which another run may miss by more than 15 %. */
  readonly isRepeatable: boolean;
  /** Present if the server gave no correct response at all. */
  readonly error?: string;
}

/** Sends a closed loop to one server. */
export type Probe = (
  server: OwnServer,
  connections: number,
  durationMs: number,
  warmUpMs?: number,
) => Promise<NginxBlock>;

export interface SearchLimits {
  /** No probe sends more requests per second. */
  readonly ceiling: number;
  /** On the clock of `performance.now()`. After this time, no server gets more connections. */
  readonly untilMs: number;
}

/** Without a rate from the user, nothing sends more requests per second. */
export const ceilingRate = 2_000;
const maxProbeConnections = 1_024;
const connectionFactor = 4;
/** A step that gains less than this factor has mostly lengthened the queue. */
const minGain = 2;
/** A full server gets long probes, until the standard error of their mean is at most the share `maxError` of it. */
const steady = { warmUpMs: 400, minLengthMs: 2_000, maxProbes: 5, maxError: 0.04 } as const;
/** A server was not full yet if twice the connections gain this factor. */
const minLateGain = 1.25;
const maxOverloadShare = 0.05;
/** A server is broken only if it fails for this long. A stall, a burst of errors or a quick restart is over by then. */
const patienceMs = 5_000;
const retryPauseMs = 250;
/** A probe with errors is repeated after this time, so that one burst does not spoil both probes. */
const burstMs = 2_000;
/** Servers whose speeds differ by less than this factor get equal weights. */
const minWeightRatio = { ofCapacities: 1.4, ofLatencies: 2 } as const;
const maxWeight = 100;
/** Above this share of the sum of the capacities, queues grow under every strategy. */
const maxUtilization = 0.75;
/** A capacity is an estimate, so the weakest server must get clearly more before a short block shows its queue. */
const overfill = 1.5;

/**
 * Returns the first block with a correct response, or else a description of the failure.
 *
 * @param queuedMs the time that the server may need for earlier requests; it excuses timeouts, but no other error
 */
export async function awaitResponse(
  server: OwnServer,
  probe: Probe,
  durationMs: number,
  queuedMs = 0,
): Promise<NginxBlock | string> {
  const untilMs = performance.now() + patienceMs;
  let failures = 0;
  for (let lengthMs = durationMs; ;) {
    const block = await probe(server, 1, lengthMs);
    if (block.errors < block.requests) return block;
    // On a busy machine, a short probe can be over before its first request. That says nothing about the server.
    if (block.requests === 0) {
      lengthMs *= 2;
      continue;
    }
    if (++failures > 1 && performance.now() > untilMs + (hasTimeouts(block) ? queuedMs : 0)) {
      const reason = block.complaints[0]?.reason;
      const error = block.total.commonestError ?? 'no response';
      return reason === undefined ? error : `${error}; nginx says: ${reason}`;
    }
    await delay(retryPauseMs);
  }
}

export function hasTimeouts({ total }: NginxBlock): boolean {
  return total.errors.has('timeout') || total.errors.has('status 504');
}

/** The servers take turns, so that a stall of one server is over before its probe is repeated. */
export async function measureAlone(
  servers: readonly OwnServer[],
  probe: Probe,
  limits: SearchLimits,
): Promise<AloneResult[]> {
  const durationMs = Math.max(150, Math.min(400, 1_200 / servers.length));
  const searches = servers.map((server) => searchCapacity(server, probe, durationMs, limits));
  const results = new Map<number, AloneResult>();
  while (results.size < servers.length)
    for (const [index, search] of searches.entries()) {
      const step = results.has(index) ? undefined : await search.next();
      if (step?.done === true) results.set(index, step.value);
    }
  return [...results].sort(([one], [other]) => one - other).map(([, result]) => result);
}

/** Adds connections until the server twice gains no more or rejects requests. Yields after each probe. */
async function* searchCapacity(
  server: OwnServer,
  probe: Probe,
  minDurationMs: number,
  { ceiling, untilMs }: SearchLimits,
): AsyncGenerator<undefined, AloneResult> {
  const light: NginxBlock[] = [];
  // The first probe also warms the server up.
  while (light.length < 2) {
    const block = await awaitResponse(server, probe, minDurationMs);
    if (typeof block === 'string')
      return { ...server, latencyMs: 0, capacity: 0, isAtCeiling: false, isRepeatable: false, error: block };
    light.push(block);
    yield;
  }
  const latencyMs = Math.min(...light.map(({ total }) => median(total.latenciesMs)));
  const durationMs = Math.max(minDurationMs, 2.5 * latencyMs);
  const rateOf = (block: NginxBlock, count: number): number => {
    const rate = estimateRate(block, count);
    if (rate < ceiling) return rate;
    // The ceiling has left connections idle, so the estimate is too high if a queue was growing.
    const hasQueue =
      (block.total.latenciesMs.at(-1) ?? 0) > 1.5 * latencyMs + 20 && block.total.meanMs > 1.2 * latencyMs;
    return count > 1 && hasQueue && block.throughput < 0.9 * ceiling ? block.throughput : ceiling;
  };
  let capacity = Math.min(...light.map((block) => rateOf(block, 1)));
  let connections = light.every(isRejecting) ? 1 : connectionFactor;
  while (capacity < ceiling && connections <= maxProbeConnections && performance.now() < untilMs) {
    const hasGained = (block: NginxBlock): boolean =>
      !isRejecting(block) && rateOf(block, connections) >= minGain * capacity;
    const blocks = [await probe(server, connections, durationMs)];
    const repeatAtMs = performance.now() + (blocks.some(isRejecting) ? burstMs : 0);
    yield;
    if (!blocks.some(hasGained)) {
      await delay(Math.max(0, repeatAtMs - performance.now()));
      blocks.push(await probe(server, connections, durationMs));
      yield;
    }
    const isFull = !blocks.some(hasGained);
    capacity = Math.max(capacity, ...blocks.map((block) => rateOf(block, connections)));
    if (isFull && capacity < ceiling) {
      const rough = { ...server, latencyMs, capacity, isAtCeiling: false, isRepeatable: false };
      return blocks.some(isRejecting)
        ? rough
        : yield* watchFull(rough, probe, connections / 2, { ceiling, untilMs });
    }
    connections *= connectionFactor;
  }
  return {
    ...server,
    latencyMs,
    capacity: Math.min(capacity, ceiling),
    isAtCeiling: true,
    isRepeatable: true,
  };
}

/** Counts the responses of a server that always has a queue. The short probes of the search are too noisy for that. */
async function* watchFull(
  rough: AloneResult,
  probe: Probe,
  firstConnections: number,
  { ceiling, untilMs }: SearchLimits,
): AsyncGenerator<undefined, AloneResult> {
  const warmUpMs = Math.max(steady.warmUpMs, 2 * rough.latencyMs);
  const lengthMs = Math.max(steady.minLengthMs, 10 * rough.latencyMs);
  let [result, connections] = [rough, firstConnections];
  let rates: number[] = [];
  for (
    let probes = 0;
    probes < steady.maxProbes && !result.isRepeatable && performance.now() < untilMs;
    probes++
  ) {
    const block = await probe(rough, connections, lengthMs, warmUpMs);
    yield;
    const rate = (1_000 * block.successesMs.filter((atMs) => atMs >= 0 && atMs < lengthMs).length) / lengthMs;
    if (isRejecting(block) || rate === 0) break;
    if (rate > 0.95 * ceiling) return { ...rough, capacity: ceiling, isAtCeiling: true, isRepeatable: true };
    // A single probe does not show that it has filled the server.
    const mayGain = rates.length === 0 || (rates.length === 1 && rate > minLateGain * sum(rates));
    rates = mayGain ? [rate] : [...rates, rate];
    if (mayGain) connections = Math.min(maxProbeConnections, 2 * connections);
    const capacity = sum(rates) / rates.length;
    const error = Math.sqrt(
      sum(rates.map((one) => (one - capacity) ** 2)) / (rates.length * (rates.length - 1)),
    );
    const capacityRange = { min: Math.min(...rates), max: Math.max(...rates) };
    const isRepeatable = error <= steady.maxError * capacity;
    result = { ...rough, capacity, ...(!mayGain && { capacityRange, isRepeatable }) };
  }
  return result;
}

export function isRejecting({ total }: NginxBlock): boolean {
  return total.overloadCount > maxOverloadShare * total.count;
}

/** By Little's law, which also holds if the responses take as long as the probe. */
function estimateRate(block: NginxBlock, connections: number): number {
  const { total, seconds } = block;
  if (isRejecting(block))
    return Math.max(1, (total.count - total.overloadCount) / (seconds + total.meanMs / 1_000));
  // The first request of each connection has met an empty server.
  const { latenciesMs } = total;
  const later = latenciesMs.slice(latenciesMs.length > connections ? connections : 0);
  return later.length === 0 ? total.count / seconds : (1_000 * connections * later.length) / sum(later);
}

/** Returns small whole numbers in proportion to the capacities. Among servers at the ceiling, the latency decides. */
export function proposeWeights(servers: readonly AloneResult[]): number[] {
  // The added millisecond keeps the noise of very fast servers out of the weights.
  const slowestMs = Math.max(
    ...servers.map(({ isAtCeiling, latencyMs }) => (isAtCeiling ? latencyMs + 1 : 0)),
  );
  const speeds = servers.map(({ capacity, isAtCeiling, latencyMs }) =>
    isAtCeiling ? (capacity * slowestMs) / (latencyMs + 1) : capacity,
  );
  const ratios = speeds.map((speed) => speed / Math.min(...speeds));
  const minRatio = servers.every(({ isAtCeiling }) => isAtCeiling)
    ? minWeightRatio.ofLatencies
    : minWeightRatio.ofCapacities;
  if (Math.max(...ratios) < minRatio) return ratios.map(() => 1);
  const unit = Math.max(...ratios) < 3 ? 3 : 1;
  const weights = ratios.map((ratio) => Math.min(maxWeight, Math.round(unit * ratio)));
  return weights.every((weight) => weight % unit === 0) ? weights.map((weight) => weight / unit) : weights;
}

/** Returns a rate at which round-robin overfills the weakest server, and at which all servers together have room. */
export function proposeRate(servers: readonly AloneResult[]): number {
  const capacities = servers.filter(({ isBackup }) => !isBackup).map(({ capacity }) => capacity);
  const fillsWeakest = capacities.length * Math.min(...capacities);
  return Math.max(
    1,
    Math.round(Math.min(ceilingRate, maxUtilization * sum(capacities), overfill * fillsWeakest)),
  );
}
