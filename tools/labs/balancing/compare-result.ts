import type { HistogramCounts } from '#protocols/histogram.js';
import type { ClientStrategy } from '#protocols/balancing/strategy.js';
import { figuresOf, percentileOf, sum } from '#compare/rule/figures.js';
import type { Duel, Judgement } from '#compare/rule/judge.js';
import { Tally, type MeasuredBlock } from '#compare/send-block.js';
import type { BackEndSpec, CompareScenarioName } from './compare-scenario.js';
import { jainsIndex } from './fairness.js';

export interface LabBlock extends MeasuredBlock {
  /** Requests that the balancer has sent to a second back end. */
  readonly retries: number;
}

/** The figures of one strategy in one block, or in all its blocks. */
export interface CompareRun {
  /** By back end. */
  readonly shares: Readonly<Record<string, number>>;
  /** Jain's index of the responses of each back end in proportion to its weight. */
  readonly fairness: number;
  readonly meanMs: number;
  readonly p50Ms: number;
  readonly p95Ms: number;
  readonly p99Ms: number;
  readonly p999Ms: number;
  readonly requests: number;
  readonly errors: Readonly<Record<string, number>>;
  readonly errorCount: number;
  readonly retries: number;
}

export interface CompareRow extends CompareRun {
  readonly strategy: ClientStrategy;
  readonly side: 'nginx' | 'caller';
  readonly rounds: readonly CompareRun[];
  /** Against the first strategy. Absent for that strategy itself. */
  readonly duel?: Duel | undefined;
  /** Of hash strategies: the share of clients whose back end changed when one of the back ends left. */
  readonly movedShare?: number | undefined;
  readonly latency: HistogramCounts;
}

export interface CompareResult extends Pick<Judgement, 'outcome' | 'baseline' | 'winners'> {
  readonly scenario: CompareScenarioName;
  readonly rate: number;
  /** The mean length of a block. */
  readonly seconds: number;
  readonly seed: number;
  readonly rows: readonly CompareRow[];
}

export function summarizeBlocks(
  blocks: readonly LabBlock[],
  names: readonly string[],
  specs: readonly BackEndSpec[],
): CompareRun {
  const total = Tally.of(blocks.map((block) => block.total));
  const counts = names.map((name) =>
    sum(blocks.map(({ servers }) => servers.get(name)?.latenciesMs.length ?? 0)),
  );
  const { mean: meanMs, p99: p99Ms } = figuresOf(blocks);
  return {
    shares: Object.fromEntries(
      names.map((name, index) => [name, (counts[index] ?? 0) / Math.max(1, sum(counts))]),
    ),
    fairness: jainsIndex(counts.map((count, index) => count / (specs[index]?.weight ?? 1))),
    meanMs,
    p50Ms: percentileOf(blocks, 0.5),
    p95Ms: percentileOf(blocks, 0.05),
    p99Ms,
    p999Ms: percentileOf(blocks, 0.001),
    requests: total.count,
    errors: Object.fromEntries(total.errors),
    errorCount: total.errorCount,
    retries: sum(blocks.map(({ retries }) => retries)),
  };
}
