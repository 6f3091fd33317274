import type { OrderCase } from '../limit/order-script.js';
import type { CpuSeconds } from '../shop/cpu-time.js';
import type { Machine } from '../report/machine.js';
import { median } from '#load/median.js';
import { sumOf } from '../sum-of-counts.js';

/** One round: the limit, followed by the shop. */
export interface OrderRound {
  readonly limitPerSecond: number;
  readonly ordersPerSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly statuses: Readonly<Record<string, number>>;
  readonly loadCpuShare: number;
  readonly cpuMsPerOrder: CpuSeconds;
}

/** Case with one number of clients. Each figure is the median of its rounds. */
export interface OrderFigures {
  readonly case: OrderCase;
  readonly stage: number;
  readonly clients: number;
  readonly ordersPerSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly limitPerSecond: number;
  readonly ratio: number;
  readonly cpuMsPerOrder: CpuSeconds;
  /** Number of responses other than 201, by status, over all rounds. Empty if every order was confirmed. */
  readonly otherAnswers: Readonly<Record<string, number>>;
  readonly rounds: readonly OrderRound[];
}

export interface ServedReads {
  readonly readsPerSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  /** CPU time of the instances for one read. */
  readonly cpuMicros: number;
}

export interface ReadRound extends ServedReads {
  readonly bareReadsPerSecond: number;
  /** Plain Nest behind a plain nginx. */
  readonly peer: ServedReads;
}

export interface ReadFigures {
  readonly connections: number;
  readonly readsPerSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  /** A bare node:http server, called directly. */
  readonly limitPerSecond: number;
  readonly ratio: number;
  readonly rounds: readonly ReadRound[];
}

export interface OrderBenchResult {
  readonly machine: Machine;
  readonly seconds: number;
  readonly warmUpSeconds: number;
  readonly orders: readonly OrderFigures[];
  readonly reads?: ReadFigures;
}

export function summarizeOrders(
  name: OrderCase,
  stage: number,
  clients: number,
  rounds: readonly OrderRound[],
): OrderFigures {
  const middle = (pick: (round: OrderRound) => number): number => median(rounds.map(pick));
  const { '201': _confirmed, ...otherAnswers } = sumOf(rounds.map(({ statuses }) => statuses));
  const parts = Object.keys(rounds[0]?.cpuMsPerOrder ?? {});
  return {
    case: name,
    stage,
    clients,
    ordersPerSecond: middle((round) => round.ordersPerSecond),
    p50Ms: middle((round) => round.p50Ms),
    p99Ms: middle((round) => round.p99Ms),
    limitPerSecond: middle((round) => round.limitPerSecond),
    ratio: middle((round) => round.ordersPerSecond / round.limitPerSecond),
    cpuMsPerOrder: Object.fromEntries(
      parts.map((part) => [part, middle((round) => round.cpuMsPerOrder[part] ?? 0)]),
    ),
    otherAnswers,
    rounds,
  };
}

export function summarizeReads(connections: number, rounds: readonly ReadRound[]): ReadFigures {
  const middle = (pick: (round: ReadRound) => number): number => median(rounds.map(pick));
  return {
    connections,
    readsPerSecond: middle((round) => round.readsPerSecond),
    p50Ms: middle((round) => round.p50Ms),
    p99Ms: middle((round) => round.p99Ms),
    limitPerSecond: middle((round) => round.bareReadsPerSecond),
    ratio: middle((round) => round.readsPerSecond / round.bareReadsPerSecond),
    rounds,
  };
}
