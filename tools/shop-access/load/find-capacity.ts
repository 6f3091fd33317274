import type { MembersClient } from '#client/members-client.js';
import { waitFor } from '#client/wait-for.js';
import { isInstance } from '#contract/machines.js';
import { listCpuTimes } from '#launcher/system/cpu-times.js';
import { findLiveRun } from '#launcher/state/run-record.js';
import type { StateFolder } from '#launcher/state/state-folder.js';
import {
  boundsOf,
  estimateThroughput,
  isWarmingUp,
  judgeProbe,
  nextRate,
  rangeOf,
  type CapacityRange,
  type Probe,
} from '#load/capacity-search.js';
import type { LoadPlan } from '#load/load-plan.js';
import type { LoadResult } from '#load/load-result.js';
import type { LoadProgress, runLoad } from '#load/run-load.js';
import type { LabHost } from '../lab-host.js';
import { newCpuMeter, type CpuUse } from '../observe/cpu-use.js';
import { besideLoad, type LoadClock } from './beside-load.js';
import { nameBottleneck, type Bottleneck } from './bottleneck.js';
import { withoutQuotas } from './without-quotas.js';

export interface CapacityOptions {
  readonly maxP99Ms: number;
  readonly maxRate: number;
  /** Of a shop on this machine, whose processes then show the bottleneck. */
  readonly state: StateFolder | undefined;
  /** Tells whether the shop still reports the overload of an earlier probe. */
  readonly members?: Pick<MembersClient, 'find'> | undefined;
  /** The number of sending processes for a rate; that of the plan by default. */
  readonly workersFor?: ((rate: number) => number) | undefined;
  readonly send?: typeof runLoad | undefined;
  /** Minimum of the closed loop before the search; 0 for a shop that has just served this load. */
  readonly warmUpMs?: number | undefined;
  /**
   * If true and the shop has CPU quotas, the warm-up continues until V8 has optimized the shop's code. Otherwise the
   * first search on a new shop would find a lower capacity than later searches.
   */
  readonly warmsUpFully?: boolean | undefined;
  /** Adds probes far below the capacity, for a plot of latency against rate. */
  readonly withCurve?: boolean;
  readonly report: (text: string) => void;
}

export interface MeasuredProbe extends Probe {
  readonly cpu: CpuUse;
}

export interface Capacity {
  /** Requests per second; 0 if no rate was served. */
  readonly rate: number;
  /** The range in which the capacity lies. It contains `rate`, and a wider range means a less certain result. */
  readonly range: CapacityRange;
  readonly maxP99Ms: number;
  readonly bottleneck: Bottleneck;
  /** By their rate. */
  readonly probes: readonly MeasuredProbe[];
}

type LoadTimes = Pick<LoadPlan, 'warmUpMs' | 'durationMs'>;

type Requests = Omit<LoadPlan, 'durationMs' | 'warmUpMs' | 'timeoutMs'>;

/** A closed loop warms the shop up without overloading it, and its throughput is near the capacity. */
export const estimate = { connections: 32, warmUpMs: 500, durationMs: 2_000 } as const;
/** The warm-up is extended by the factor while the throughput still rises, up to the maximum. */
const warmUpTimes = { minMs: 6_000, factor: 1.5, maxMs: 60_000 } as const;
/** The least warm-up for each instance on a machine. Code that V8 compiles later would use up its small quota. */
const responsesPerInstance = 800;
/**
 * V8 keeps optimizing an instance's code until the instance has used about this much CPU time. The late optimizations
 * raise the throughput too gradually to stand out from the noise of a warm-up, but together they can add 50 % to the
 * capacity.
 */
const optimizedAfterCpuMs = 20_000;
/** Of the estimate. A probe above the capacity costs more time than one below, since the shop must calm down after it. */
const firstProbeShare = 0.95;
const probeTimes = { warmUpMs: 500, durationMs: 3_000 } as const;
/** Shares of the capacity that only complete the curve. */
const curve = { shares: [0.3, 0.6], warmUpMs: 0, durationMs: 2_000 } as const;
/** A longer timeout would let an overloaded probe leave a queue to the next one. */
const minTimeoutMs = 2_000;
const recoveryTimes = { warmUpMs: 0, durationMs: 1_000 } as const;
const maxRecoveryMs = 10_000;
const calmWait = { timeoutMs: 15_000, intervalMs: 250 } as const;

/** Each client needs a connection, and hundreds of them would wait beyond the timeout in a slow shop. */
const closedLoopOf = ({ clients }: Requests): Pick<LoadPlan, 'loop' | 'clients'> => ({
  loop: { kind: 'closed', connections: estimate.connections },
  clients: Math.min(estimate.connections, clients),
});

/** Returns the number of service instances that have a CPU quota. */
function countLimitedInstances(state: StateFolder | undefined): number {
  const machines = (state && findLiveRun(state)?.machines?.machines) ?? [];
  return machines.filter(({ name }) => isInstance(name)).length;
}

/** True if the shop has CPU quotas, and even its busiest instance has not run long enough for V8 to optimize it. */
function isStillOptimizing(state: StateFolder | undefined): boolean {
  const run = state && findLiveRun(state);
  if (run?.machines === undefined) return false;
  const names = run.machines.machines.flatMap(({ processes }) => processes).filter(isInstance);
  const pids = new Set(run.processes.filter(({ name }) => names.includes(name)).map(({ pid }) => pid));
  const times = listCpuTimes().filter(({ pid }) => pids.has(pid));
  return times.length > 0 && times.every(({ cpuMs }) => cpuMs < optimizedAfterCpuMs);
}

/**
 * Lets the shop compile its code under the plan's requests, until its throughput stops rising. Its machines have no CPU
 * quota meanwhile.
 */
export async function warmUp(
  host: Pick<LabHost, 'defer'>,
  asked: Requests,
  {
    state,
    send,
    warmUpMs = warmUpTimes.minMs,
    warmsUpFully,
  }: Pick<CapacityOptions, 'state' | 'send' | 'warmUpMs' | 'warmsUpFully'>,
): Promise<void> {
  if (warmUpMs === 0) return;
  const durationMs = Math.max(warmUpMs, warmUpTimes.maxMs);
  const instances = countLimitedInstances(state);
  const times = { warmUpMs: 0, durationMs, timeoutMs: minTimeoutMs };
  const plan = { ...asked, ...times, ...closedLoopOf(asked), retry: undefined, keepLog: false };
  let responsesPerSecond: number[] = [];
  const onProgress = ({ atMs, seconds }: LoadProgress): void => {
    const complete = seconds.slice(0, Math.max(0, Math.floor(atMs / 1_000)));
    responsesPerSecond = complete.map(({ latency }) => latency.count);
  };
  const isWarm = (): boolean =>
    responsesPerSecond.reduce((sum, count) => sum + count, 0) >= instances * responsesPerInstance &&
    !isWarmingUp(responsesPerSecond) &&
    !(warmsUpFully === true && isStillOptimizing(state));
  const untilWarm = async (clock: LoadClock): Promise<void> => {
    for (let atMs = warmUpMs; await clock.until(Math.min(atMs, durationMs)); atMs *= warmUpTimes.factor)
      if (atMs >= durationMs || isWarm()) return;
  };
  await withoutQuotas(state, durationMs + 2 * minTimeoutMs, () =>
    besideLoad(host, plan, untilWarm, { send, onProgress, endsWithWork: true }),
  );
}

/** nginx admits fewer requests for some seconds after an overload, so the next probe would fail below the capacity. */
async function awaitCalm(client: CapacityOptions['members']): Promise<void> {
  await waitFor(async () => {
    // A server that is no shop, or whose admin token is missing, has no members to ask.
    const listed = await client?.find().catch(() => undefined);
    return listed?.members.some(({ overloaded }) => overloaded) !== true;
  }, calmWait);
}

/** Searches for the highest rate of the plan's requests that the shop serves. Its clients do not retry. */
export async function findCapacity(
  host: Pick<LabHost, 'defer'>,
  asked: Requests,
  options: CapacityOptions,
): Promise<Capacity> {
  const { maxP99Ms, maxRate, state, members, workersFor, send, withCurve, report } = options;
  const timeoutMs = Math.max(minTimeoutMs, 2 * maxP99Ms);
  const plan = { ...asked, retry: undefined, keepLog: false, timeoutMs };
  const watchCpu = async (clock: LoadClock): Promise<CpuUse> => {
    await clock.until(0);
    const takeUse = newCpuMeter(state);
    await clock.until(clock.durationMs);
    return takeUse();
  };
  const run = (changes: Partial<LoadPlan> & LoadTimes): Promise<{ load: LoadResult; done: CpuUse }> =>
    besideLoad(host, { ...plan, ...changes }, watchCpu, { send });
  // After an overload, a server with a small CPU quota must reopen its connections and plan its statements again. That
  // work can keep the server overloaded, so that all later probes fail far below the capacity. Running a short load with
  // the CPU quotas lifted lets the server recover.
  const recover = async (): Promise<void> => {
    if ((state && findLiveRun(state)?.machines) === undefined) return;
    await withoutQuotas(state, maxRecoveryMs, () => run({ ...recoveryTimes, ...closedLoopOf(plan) }));
  };
  const probe = async (rate: number, times: LoadTimes): Promise<MeasuredProbe> => {
    report(`${rate} requests/s`);
    await awaitCalm(members);
    const loop = { ...plan.loop, kind: 'open', shape: { kind: 'constant', rate } } as const;
    const { load, done: cpu } = await run({ loop, ...times, workers: workersFor?.(rate) ?? plan.workers });
    const judged = judgeProbe(rate, load, maxP99Ms);
    if (judged.verdict === 'failing') await recover();
    return { ...judged, cpu };
  };
  report('warm-up');
  await warmUp(host, plan, options);
  const { connections: _connections, ...estimateTimes } = estimate;
  const throughput = await estimateThroughput(async () => {
    const { load } = await run({ ...estimateTimes, ...closedLoopOf(plan) });
    // Compute the rate from the number of all responses. `rates.answered` would leave out the requests that were in
    // flight at the end, which are a large share of the load in a slow shop.
    const judged = judgeProbe((load.total.latency.count * 1_000) / estimate.durationMs, load, maxP99Ms);
    if (judged.verdict === 'failing') await recover();
    return judged;
  });
  const probes: MeasuredProbe[] = [];
  const next = (): number | undefined => nextRate(firstProbeShare * throughput, probes, maxRate);
  for (let rate = next(); rate !== undefined; rate = next()) probes.push(await probe(rate, probeTimes));
  const { served, unserved } = boundsOf(probes);
  const rate = served?.rate ?? 0;
  const range = rangeOf(probes);
  const lowest = Math.min(...probes.map((one) => one.rate));
  for (const lower of new Set(curve.shares.map((share) => Math.round(share * rate))))
    if (withCurve === true && lower > 0 && lower < lowest) probes.push(await probe(lower, curve));
  const bottleneck = nameBottleneck(unserved?.cpu, workersFor?.(rate) ?? plan.workers);
  return {
    rate,
    range,
    maxP99Ms,
    bottleneck,
    probes: probes.toSorted((one, other) => one.rate - other.rate),
  };
}
