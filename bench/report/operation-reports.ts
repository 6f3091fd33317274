import { whole } from '#rendering/figures.js';
import { median } from '#load/median.js';
import type { EvolveBenchResult, EvolveCase } from '../evolve/evolve-result.js';
import type { ReloadResult } from '../release/reload-bench.js';
import type { Comparison } from '../release/versions.js';
import type { VerifyBenchResult } from '../verify/verify-result.js';
import { spread, sumOf, tableOf, valuesOf, type Table } from './section.js';

const keyOf = ({ from, to, pastOrders }: EvolveCase): string => [from, to, pastOrders].join();

export function evolveTable({ requestsPerSecond, cases }: EvolveBenchResult): Table {
  const distinctCases = new Map(cases.map((one) => [keyOf(one), one]));
  const rows = [...distinctCases].map(([key, one]) => ({
    ...one,
    runs: cases.filter((run) => keyOf(run) === key),
  }));
  const method =
    `\`tristate evolve\` at ${requestsPerSecond} requests a second, a fifth of them orders, from clients that never retry. ` +
    "The limit for a pause is 2,000 ms. The clients' own sums show no lost or doubled order. Repeated runs: median and range.";
  return tableOf(method, rows, {
    stages: ({ from, to }) => `${from} → ${to}`,
    'past orders': ({ pastOrders }) => whole(pastOrders),
    'rows moved': ({ runs }) => whole(median(valuesOf(runs, 'rowsMoved'))),
    seconds: ({ runs }) => spread(valuesOf(runs, 'seconds')),
    'longest pause, ms': ({ runs }) => spread(valuesOf(runs, 'maxPauseMs')),
    'slowest request, ms': ({ runs }) => spread(valuesOf(runs, 'maxLatencyMs')),
    'failed requests': ({ runs }) =>
      `${whole(sumOf(valuesOf(runs, 'failedRequests')))} of ${whole(sumOf(valuesOf(runs, 'requests')))}`,
  });
}

export function verifyTable({ stage, orders, days, cases }: VerifyBenchResult): Table {
  const method = `Time and memory of the check behind \`tristate verify\`. Stage ${stage}, with ${whole(orders)} orders over ${days} days.`;
  return tableOf(method, cases, {
    'damaged orders, all found': ({ damaged }) => whole(damaged),
    seconds: ({ seconds }) => seconds.toFixed(1),
    'largest service afterwards, MB': ({ maxResidentBytes }) => (maxResidentBytes / 1e6).toFixed(0),
  });
}

/** Compares the seconds of the last release and of this checkout. */
function secondsTable(method: string, { rounds }: Comparison<number>): Table {
  const ratios = rounds.map(({ former, current }) => current / former);
  const rows = [
    { version: 'last release', seconds: valuesOf(rounds, 'former'), ratio: '1' },
    { version: 'this checkout', seconds: valuesOf(rounds, 'current'), ratio: spread(ratios, { digits: 2 }) },
  ];
  return tableOf(`${method}; median and range of ${rounds.length} rounds.`, rows, {
    version: ({ version }) => version,
    seconds: ({ seconds }) => spread(seconds, { digits: 1 }),
    'ratio within a round': ({ ratio }) => ratio,
  });
}

const firstStartMethod =
  'From `npm start` in a new clone until the shop is ready, on a machine without nginx, Redis, PostgreSQL 18 and download caches.';

export function firstStartTable(result: Comparison<number>): Table {
  return secondsTable(`${firstStartMethod} The versions alternate`, result);
}

function describeReload(stage: number): string {
  return `From the save of a controller under \`npm run dev\` at stage ${stage} until all instances of account serve the new route.`;
}

export function reloadTable(result: ReloadResult): Table {
  const method = `${describeReload(result.stage)} The versions run one after the other, each with all its saves in one shop`;
  return secondsTable(method, result);
}
