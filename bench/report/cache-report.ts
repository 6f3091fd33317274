import type { CacheResult, CacheRound } from '../cache/cache-bench.js';
import { sides, type Side } from '../cache/cache-plan.js';
import { spread, spreadOfRatios, tableOf, valuesOf, type Table } from './section.js';

const names: Readonly<Record<Side, string>> = {
  'cache-manager': '`@nestjs/cache-manager`',
  default: '`tristate-shop/cache`',
  unshared: 'the same with `sharedForMs: 0`',
};

export function cacheTable({ plan, seconds, rounds }: CacheResult): Table {
  const method =
    `${plan.processes} processes share one Redis, and a load takes ${plan.loadMs} ms. Each process reads the expired key ${plan.hotReads} times at once, ` +
    `and each unknown key ${plan.unknownReads} times. The rates are hits on ${plan.keys.toLocaleString('en-US')} keys, with ${plan.readers} readers for each process: ` +
    'as calls within the processes, and as requests from wrk to a controller on Fastify. The peer uses `wrap`, with Keyv on Redis as its only store. ' +
    `Medians of ${rounds.default.length} rounds of ${seconds} s, after a round of warm-up. Each ratio is taken within a round.`;
  const figure = (name: keyof CacheRound) => (side: Side) => spread(valuesOf(rounds[side], name));
  const ratio = (name: keyof CacheRound) => (side: Side) =>
    side === 'cache-manager'
      ? '1'
      : spreadOfRatios(valuesOf(rounds[side], name), valuesOf(rounds['cache-manager'], name));
  return tableOf(method, sides, {
    cache: (side) => names[side],
    'loads for an expired hot key': figure('hotKeyLoads'),
    [`loads for ${plan.unknownKeys} unknown keys`]: figure('unknownKeyLoads'),
    'calls/s': figure('callsPerSecond'),
    'calls ÷ peer': ratio('callsPerSecond'),
    'requests/s': figure('requestsPerSecond'),
    'requests ÷ peer': ratio('requestsPerSecond'),
  });
}
