import { setTimeout as delay } from 'node:timers/promises';
import {
  frontDoorStrategies,
  type ClientStrategy,
  type FrontDoorStrategy,
} from '#protocols/balancing/strategy.js';
import type { UpstreamServer } from '#nginx/upstream.js';
import { histogramOf } from '#compare/report/plots.js';
import { sum } from '#compare/rule/figures.js';
import { blocksOf } from '#compare/rule/judge.js';
import { defaultBudgetMs, race, type Turn } from '#compare/rule/race.js';
import { sendBlock, Tally, type MeasuredBlock } from '#compare/send-block.js';
import { clientAddress, type LoadPlan, type RequestKind } from '#load/load-plan.js';
import type { Step } from '../shared/lab.js';
import { requireResponses } from '#shop-access/observe/require-responses.js';
import { BackEnds } from './back-ends.js';
import type { Balancer } from './balancer.js';
import { ChoosingBalancer } from './choosing-balancer.js';
import {
  summarizeBlocks,
  type CompareResult,
  type CompareRow,
  type CompareRun,
  type LabBlock,
} from './compare-result.js';
import {
  compareScenarios,
  longWorkMs,
  longWorkShare,
  shortWorkMs,
  type CompareScenario,
  type CompareScenarioName,
} from './compare-scenario.js';
import { homesOf, movedShare } from './fairness.js';
import { NginxBalancer } from './nginx-balancer.js';

export type CompareStep =
  | Step<
      'measure',
      { readonly scenario: CompareScenarioName; readonly strategy: ClientStrategy; readonly round: number }
    >
  | Step<'measure-moved', { readonly scenario: CompareScenarioName; readonly strategy: ClientStrategy }>;

export interface CompareOptions {
  readonly scenario: CompareScenarioName;
  readonly strategies: readonly ClientStrategy[];
  readonly rounds?: number | undefined;
  readonly seconds?: number | undefined;
  readonly rate: number;
  readonly seed: number;
  readonly emit: (event: CompareStep) => void;
  readonly signal: AbortSignal;
}

const clients = 64;
const connections = 1_024;
const warmUpMs = 1_000;
const timeoutMs = 5_000;
/** Long enough for several responses to each client. */
const stickySeconds = 2;
/** A block is long enough for the restart of all back ends. */
const eventSeconds = 3;
/** Requests that were sent before the removal of a back end have arrived by then. */
const drainMs = 150;
const differentPaths = 100;

/** Runs the comparison of `balance compare --backend` on the lab's back ends. The first strategy is the baseline. */
export async function runCompare(options: CompareOptions): Promise<CompareResult> {
  const { strategies, emit, seconds, rate, seed, scenario: name } = options;
  const scenario: CompareScenario = compareScenarios[name];
  const beganAtMs = performance.now();
  const backEnds = await BackEnds.start(scenario.backEnds);
  try {
    const track = {
      names: () => strategies,
      measure: (strategy: string, turn: Turn): Promise<LabBlock> => {
        emit({
          kind: 'step',
          code: 'measure',
          scenario: name,
          strategy: strategy as ClientStrategy,
          round: turn.round,
        });
        return measure(backEnds, strategy as ClientStrategy, turn, options);
      },
      elapsedMs: () => performance.now() - beganAtMs,
    };
    const { rounds, duels, outcome, baseline, winners } = await race(track, {
      ...{ by: 'p99', seed, budgetMs: defaultBudgetMs, firstSeconds: 1 },
      seconds: seconds ?? (scenario.event && eventSeconds),
      rounds: options.rounds ?? (strategies.length === 1 ? 1 : undefined),
    });
    const summarize = (blocks: readonly LabBlock[]): CompareRun =>
      summarizeBlocks(blocks, backEnds.names, scenario.backEnds);
    const rows: CompareRow[] = [];
    for (const strategy of strategies) {
      const blocks = blocksOf(rounds, strategy);
      requireMeasured(blocks, strategy);
      if (isHash(strategy)) emit({ kind: 'step', code: 'measure-moved', scenario: name, strategy });
      rows.push({
        ...{ strategy, side: sideOf(strategy), duel: duels.get(strategy), ...summarize(blocks) },
        rounds: blocks.map((block) => summarize([block])),
        movedShare: isHash(strategy) ? await measureMoved(backEnds, strategy, options) : undefined,
        latency: histogramOf(blocks).toCounts(),
      });
    }
    const lengths = blocksOf(rounds, baseline).map((block) => block.seconds);
    return {
      scenario: name,
      rate,
      seconds: sum(lengths) / lengths.length,
      seed,
      outcome,
      baseline,
      winners,
      rows,
    };
  } finally {
    await backEnds.close();
  }
}

function measure(
  backEnds: BackEnds,
  strategy: ClientStrategy,
  turn: Turn,
  options: CompareOptions,
): Promise<LabBlock> {
  const scenario: CompareScenario = compareScenarios[options.scenario];
  return withBalancer(backEnds, strategy, options.signal, async (balancer) => {
    const [block] = await Promise.all([
      sendBlock(planFor(scenario, balancer.port, options, turn)),
      perform(scenario, backEnds, balancer, turn.seconds * 1000),
    ]);
    if (scenario.event === 'kill-last') await backEnds.start(backEnds.count - 1);
    return { ...block, retries: await balancer.retries() };
  });
}

/** Removes the back end from the list, so that the hash strategies distribute the clients anew. */
function measureMoved(
  backEnds: BackEnds,
  strategy: ClientStrategy,
  options: CompareOptions,
): Promise<number> {
  return withBalancer(backEnds, strategy, options.signal, async (balancer) => {
    // With a hot client, most other clients would send too few requests to have a usual back end.
    const plan = planFor({}, balancer.port, options, { round: 0, seconds: stickySeconds });
    const before = await sendBlock(plan);
    await balancer.update(backEnds.servers().slice(0, -1));
    const after = await sendBlock(plan);
    for (const block of [before, after]) requireMeasured([block], strategy);
    return movedShare(homesOf(before.clients), homesOf(after.clients));
  });
}

/** A single block without a response is noise, such as a pause of the machine. */
function requireMeasured(blocks: readonly MeasuredBlock[], strategy: ClientStrategy): void {
  const { count, errorCount, errors } = Tally.of(blocks.map(({ total }) => total));
  requireResponses(count - errorCount, `the load under ${strategy}`, Object.fromEntries(errors));
}

async function withBalancer<T>(
  backEnds: BackEnds,
  strategy: ClientStrategy,
  signal: AbortSignal,
  work: (balancer: Balancer) => Promise<T>,
): Promise<T> {
  signal.throwIfAborted();
  const balancer = await startBalancer(strategy, backEnds.servers());
  try {
    return await work(balancer);
  } finally {
    await balancer.close();
  }
}

function startBalancer(strategy: ClientStrategy, servers: readonly UpstreamServer[]): Promise<Balancer> {
  return isFrontDoorStrategy(strategy)
    ? NginxBalancer.start(strategy, servers)
    : ChoosingBalancer.start(strategy, servers);
}

/** nginx runs the strategies that it supports. A client that selects its back end runs the others. */
export function sideOf(strategy: ClientStrategy): 'nginx' | 'caller' {
  return isFrontDoorStrategy(strategy) ? 'nginx' : 'caller';
}

function isFrontDoorStrategy(strategy: ClientStrategy): strategy is FrontDoorStrategy {
  return (frontDoorStrategies as readonly string[]).includes(strategy);
}

function isHash(strategy: ClientStrategy): boolean {
  return strategy === 'ip-hash' || strategy === 'consistent-hash';
}

async function perform(
  { event, backEnds: specs }: CompareScenario,
  backEnds: BackEnds,
  balancer: Balancer,
  durationMs: number,
): Promise<void> {
  if (event === undefined) return;
  if (event === 'kill-last') {
    await delay(warmUpMs + durationMs / 3);
    await backEnds.kill(specs.length - 1);
    return;
  }
  await delay(warmUpMs + durationMs / 10);
  for (let index = 0; index < backEnds.count; index++) {
    await balancer.update(backEnds.servers(index));
    await delay(drainMs);
    await backEnds.stop(index);
    await backEnds.start(index);
    await balancer.update(backEnds.servers());
  }
}

function planFor(
  { hotClientShare }: Pick<CompareScenario, 'hotClientShare'>,
  port: number,
  { rate, seed }: CompareOptions,
  { round, seconds }: Turn,
): LoadPlan {
  return {
    host: '127.0.0.1',
    port,
    kinds: [work('short', shortWorkMs, 1 - longWorkShare), work('long', longWorkMs, longWorkShare)],
    loop: { kind: 'open', shape: { kind: 'constant', rate }, connections },
    durationMs: seconds * 1000,
    warmUpMs,
    timeoutMs,
    seed: seed + round,
    clients,
    // Not every system has 64 loopback addresses, so the balancers tell the clients apart by a header.
    sharesAddress: true,
    clientHeaders: Array.from(
      { length: clients },
      (_, client) => `X-Forwarded-For: ${clientAddress(client)}`,
    ),
    ...(hotClientShare !== undefined && { hotClientShare }),
    workers: 1,
  };
}

function work(name: string, ms: number, weight: number): RequestKind {
  const paths = Array.from(
    { length: differentPaths },
    (_, number) => `/api/products/${name}-${number}-${ms}ms`,
  );
  return { name, weight, method: 'GET', paths, expected: [200] };
}
