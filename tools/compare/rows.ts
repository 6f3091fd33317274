/** The figures of each candidate of a race, for the reports. */
import { percentileOf, figuresOf, sum } from './rule/figures.js';
import { blocksOf, type Duel } from './rule/judge.js';
import type { Race } from './rule/race.js';
import { Tally, type MeasuredBlock } from './send-block.js';

export interface LatencyRow {
  readonly requests: number;
  readonly errors: number;
  /** Latencies count correct responses and timeouts. */
  readonly meanMs: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly commonestError?: string | undefined;
}

export interface StrategyRow extends LatencyRow {
  readonly strategy: string;
  /** The mean latency of each of its blocks. */
  readonly roundsMs: readonly number[];
  /** Against the baseline. Absent for the baseline itself. */
  readonly duel?: Duel | undefined;
  /** `share` is of all attempts, from 0 to 1. An attempt that nginx has repeated elsewhere is an error of its server. */
  readonly servers: readonly (LatencyRow & { readonly name: string; readonly share: number })[];
  readonly paths: readonly (LatencyRow & { readonly name: string })[];
}

/** Returns the winners first, then the baseline, and then the other candidates that have run. */
export function toRows(
  { rounds, winners, baseline, duels }: Race<MeasuredBlock>,
  servers: readonly { readonly name: string; readonly address: string }[],
  paths: readonly string[],
): StrategyRow[] {
  return [...new Set([...winners, baseline, ...duels.keys()])].flatMap((strategy) => {
    const blocks = blocksOf(rounds, strategy);
    if (blocks.length === 0) return [];
    const rowOf = (pick: (block: MeasuredBlock) => Tally | undefined): LatencyRow =>
      toRow(Tally.of(blocks.map(pick)));
    const ofServers = servers.map(({ name, address }) => ({
      name,
      ...rowOf((block) => block.servers.get(address)),
    }));
    const attempts = Math.max(1, sum(ofServers.map(({ requests }) => requests)));
    return {
      strategy,
      ...rowOf(({ total }) => total),
      roundsMs: blocks.map(({ total }) => total.meanMs),
      duel: duels.get(strategy),
      servers: ofServers.map((row) => ({ ...row, share: row.requests / attempts })),
      paths: paths.map((name) => ({ name, ...rowOf((block) => block.paths.get(name)) })),
    };
  });
}

function toRow(tally: Tally): LatencyRow {
  const blocks = [tally.toBlock()];
  const { mean: meanMs, p99: p99Ms } = figuresOf(blocks);
  const { count: requests, errorCount: errors, commonestError } = tally;
  return { requests, errors, meanMs, p50Ms: percentileOf(blocks, 0.5), p99Ms, commonestError };
}
