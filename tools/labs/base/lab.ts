import { z } from 'zod';

import type { Verdict as Invariants } from '#client/control-client.js';
import { Failure } from '#client/failure.js';
import type { MembersClient } from '#client/members-client.js';
import { waitFor } from '#client/wait-for.js';
import type { LabHost } from '#shop-access/lab-host.js';
import type { Act, Count, Lab, Step, Verdict } from '../shared/lab.js';
import { waitForView } from '#shop-access/front-door-view.js';
import { checkInvariants, judgeInvariants, type InvariantsVerdict } from '#shop-access/observe/invariants.js';
import { requireResponses } from '#shop-access/observe/require-responses.js';
import { estimate, findCapacity } from '#shop-access/load/find-capacity.js';
import { defaultMaxP99Ms } from '#load/capacity-search.js';
import type { LoadPlan } from '#load/load-plan.js';
import { runLoad, type RunOptions } from '#load/run-load.js';
import { countEndings, reachedFactor, summarize, type EndingCounts, type Summary } from './tally.js';
import { planVisitors, type Visitors } from './visitors.js';

export interface BaseResult {
  readonly factor: number;
  readonly deadlineMs: number;
  /** Visitors of the closed loop from whose throughput the search for the capacity starts. */
  readonly atOnce: number;
  /** The shop at the rate of its capacity, without load shedding. */
  readonly capacity: Summary;
  /** Orders per second that the shop confirms in time when it gets no other request. */
  readonly orderThroughput: number;
  /** The same beside the excess of the overload, if nginx rejects all of it. No shedding can keep more on this machine. */
  readonly orderLimit: number;
  readonly without: Summary;
  readonly with: Summary;
  /** The shop during load shedding, as a visitor in a process without other work sees it. */
  readonly observed: Summary;
  readonly verdict: Invariants | undefined;
}

interface Rate {
  readonly perSecond: number;
  readonly seconds: number;
}

export type BaseEvent =
  | Step<'open-accounts', { readonly customers: number }>
  | Step<'warm-up', { readonly seconds: number }>
  | Step<'measure-capacity', Rate & { readonly atOnce: number }>
  | Step<'overload', Rate>
  | Step<'overload-with-shedding', Rate>
  | Step<'rest'>
  | Step<'no-rest', { readonly afterSeconds: number }>
  | Count<'requests', EndingCounts>
  | Act<'capacity', Summary>
  | Act<'without', Summary>
  | Act<'with', Summary>
  | Verdict<'goodput', { readonly orders: Shares; readonly all: Shares; readonly shortfall?: Shortfall }>
  | InvariantsVerdict;

/** For orders, of their throughput. For all requests, of the capacity, which cheap stale pages can exceed. */
interface Shares {
  readonly without: number;
  readonly with: number;
}

/** The load as a multiple of the capacity, if the load generator has missed the factor. */
interface Shortfall {
  readonly asked: number;
  readonly reached: number;
}

const params = z.strictObject({
  seconds: z.int().min(1).max(60).default(8).meta({ unit: 's' }),
  factor: z.int().min(2).max(10).default(4),
  deadline: z.int().min(50).max(10_000).default(1_000).meta({ unit: 'ms' }),
  pages: z.int().min(0).max(100).default(4),
});

const atOnce = estimate.connections;
/**
 * The order throughput is measured with each of these numbers of concurrent visitors, and the higher result is used. A
 * fast shop needs many visitors to fill its batches, but in a slow shop that many visitors would time out.
 */
const orderingAtOnce = [24, 96];
const customers = 24;
/** A new process compiles its code during this time. */
const warmUpSeconds = 20;
/** More would make the load tester the slowest part. */
const maxPerSecond = 6_000;
const minShareOfFactor = 0.95;
/** More than the requests that nginx lets wait during an overload. */
const maxConnections = 1_500;
const settleMs = 30_000;
const restMs = 90_000;
/** Of a core. */
const restingLoad = 0.1;
const followMs = 2_000;
/** Some hundred requests in all, next to nothing beside the load. */
const observedPerSecond = 100;

/** Sends the shop several times more requests than its capacity, without and with load shedding. */
export const baseLab: Lab<typeof params, BaseEvent, BaseResult> = {
  id: 'base',
  params,
  needs: ['shop', 'control-plane'],

  async run(host, { seconds, factor, deadline: deadlineMs, pages: pagesPerOrder }, emit) {
    const setShedding = await prepareShedding(host);
    emit({ kind: 'step', code: 'open-accounts', customers });
    const visitors = await planVisitors(host.shop, { customers, deadlineMs, pagesPerOrder });
    const plan = { ...visitors, durationMs: 1_000 * seconds };
    const stopping = new AbortController();
    host.defer(() => stopping.abort());
    const { signal } = stopping;
    const onMessage: RunOptions['onMessage'] = (message) => {
      if (message.kind === 'requests')
        emit({ kind: 'count', code: 'requests', ...countEndings(message.requests) });
    };
    const offer = (perSecond: number): Promise<Summary> => openLoop(plan, perSecond, { signal, onMessage });

    // Shedding would end the search at the shop's configured limits, which may be below its capacity.
    await setShedding(false);
    emit({ kind: 'step', code: 'warm-up', seconds: warmUpSeconds });
    const rate = await searchCapacity(host, visitors);
    await rest(host, emit);
    const orderThroughput = await measureOrderThroughput(plan, signal);
    await rest(host, emit);
    emit({ kind: 'step', code: 'measure-capacity', perSecond: rate, seconds, atOnce });
    const capacity = await offer(rate);
    emit({ kind: 'act', code: 'capacity', ...capacity });
    const perSecond = Math.min(maxPerSecond, factor * rate);
    const orderLimit = await measureOrderLimit(plan, perSecond - orderThroughput, signal);
    await rest(host, emit);

    emit({ kind: 'step', code: 'overload', perSecond, seconds });
    const without = await offer(perSecond);
    emit({ kind: 'act', code: 'without', ...without });
    await rest(host, emit);

    await setShedding(true);
    emit({ kind: 'step', code: 'overload-with-shedding', perSecond, seconds });
    // A process that sends thousands of requests per second reads the responses late, so a second process observes.
    const observing = openLoop({ ...plan, clients: 1 }, observedPerSecond, { signal });
    const [shedding, observed] = await Promise.all([offer(perSecond), observing]);
    emit({ kind: 'act', code: 'with', ...shedding });
    // Without shedding, a collapse to no response at all is a result. With it, the shop must answer.
    const refused = shedding.order.perSecond.refused + shedding.page.perSecond.refused;
    requireResponses(totalOf(shedding) + refused, 'the overload with shedding');
    await rest(host, emit);
    const verdict = await checkInvariants(host.control);
    return {
      factor,
      deadlineMs,
      atOnce,
      capacity,
      orderThroughput,
      orderLimit,
      without,
      with: shedding,
      observed,
      verdict,
    };
  },

  judge({ factor, capacity, orderThroughput, without, with: shedding, verdict }) {
    const shares = (of: (summary: Summary) => number, reference: number): Shares => {
      const share = (summary: Summary): number => of(summary) / Math.max(1, reference);
      return { without: share(without), with: share(shedding) };
    };
    // Shedding gives orders the CPU time of the pages, so the orders within the capacity of the mix are no upper bound.
    const orders = shares(({ order }) => order.goodputPerSecond, orderThroughput);
    const all = shares(totalOf, capacity.order.offeredPerSecond + capacity.page.offeredPerSecond);
    const reached = reachedFactor(shedding, capacity);
    const missed = reached < minShareOfFactor * factor && { shortfall: { asked: factor, reached } };
    return [{ kind: 'verdict', code: 'goodput', ok: true, orders, all, ...missed }, judgeInvariants(verdict)];
  },
};

type Plan = Omit<LoadPlan, 'loop'>;

/** Sends a constant rate of requests, whatever the responses are. */
async function openLoop(plan: Plan, rate: number, options: RunOptions): Promise<Summary> {
  const loop = { kind: 'open', shape: { kind: 'constant', rate }, connections: maxConnections } as const;
  const { requests } = await runLoad({ ...plan, loop, keepLog: true }, options);
  return summarize(requests, plan.durationMs / 1_000);
}

/** Returns the orders per second that are confirmed in time, if visitors only order, and each waits for the response. */
async function measureOrderThroughput(
  plan: Plan,
  signal: AbortSignal,
  visitors = orderingAtOnce,
): Promise<number> {
  const kinds = plan.kinds.filter(({ name }) => name === 'order');
  let confirmed = 0;
  for (const connections of visitors) {
    const { orders } = await runLoad({ ...plan, kinds, loop: { kind: 'closed', connections } }, { signal });
    confirmed = Math.max(confirmed, orders.confirmed);
  }
  return (1_000 * confirmed) / plan.durationMs;
}

/** Returns the order throughput that remains beside the cost of sending requests which nginx answers by itself. */
async function measureOrderLimit(plan: Plan, excessPerSecond: number, signal: AbortSignal): Promise<number> {
  const kinds = [
    { name: 'excess', weight: 1, method: 'GET', paths: ['/no-such-page'], expected: [404] },
  ] as const;
  const excess = openLoop({ ...plan, kinds }, Math.max(1, Math.round(excessPerSecond)), { signal });
  const [limit] = await Promise.all([measureOrderThroughput(plan, signal, orderingAtOnce.slice(-1)), excess]);
  return limit;
}

/** The search of `tristate load --find-capacity`, with the requests of these visitors. */
async function searchCapacity(host: LabHost, visitors: Visitors): Promise<number> {
  const loop = { kind: 'closed', connections: maxConnections } as const;
  const { rate } = await findCapacity(
    host,
    { ...visitors, loop },
    {
      maxP99Ms: defaultMaxP99Ms,
      maxRate: maxPerSecond,
      state: undefined,
      warmUpMs: warmUpSeconds * 1_000,
      report: () => undefined,
    },
  );
  if (rate === 0) throw new Failure(`The shop serves no rate with a p99 of at most ${defaultMaxP99Ms} ms.`);
  return rate;
}

async function prepareShedding(host: LabHost): Promise<(enabled: boolean) => Promise<void>> {
  const { settings, members } = host.control;
  const { settings: former } = await settings.read();
  host.defer(async () => void (await settings.replace(former)));
  return async (enabled) => {
    const { unreached } = await settings.replace({ ...former, overload: { enabled } });
    if (unreached.length > 0) throw new Failure(`The setting did not reach ${unreached.join(', ')}.`);
    // nginx does not follow a view that changes nothing for it.
    await waitForView(host.shop.url, await members.list(), followMs);
  };
}

/**
 * The shop still works on requests whose visitors have left, and remembers the overload. The next measurement must
 * neither suffer from the first, nor begin with the limits of the second.
 */
async function rest({ control }: LabHost, emit: (event: BaseEvent) => void): Promise<void> {
  emit({ kind: 'step', code: 'rest' });
  await control.invariants(settleMs);
  const isCalm = await waitFor(() => isAtRest(control.members), { timeoutMs: restMs });
  if (isCalm === undefined) emit({ kind: 'step', code: 'no-rest', afterSeconds: restMs / 1_000 });
}

async function isAtRest(client: MembersClient): Promise<boolean> {
  const { members } = await client.list();
  return members.every(
    ({ service, inFlight, load, overloaded }) =>
      service === 'control-plane' || (inFlight === 0 && load < restingLoad && !overloaded),
  );
}

function totalOf({ order, page }: Summary): number {
  return order.goodputPerSecond + page.goodputPerSecond;
}
