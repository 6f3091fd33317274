import { expect, test } from '@jest/globals';
import { Registry } from 'prom-client';
import { Problem } from '#contract/errors/problem.js';
import { registerInvariantMetrics } from '../adapters/invariant-metrics.js';
import { InvariantMonitor } from './invariant-monitor.js';

const holds = { ok: true };
const unpaid = (...gids) => ({ ok: false, gids });
const overdue = { ok: false };
const down = new Problem('upstream-unavailable');

/**
 * Runs one check for each element of `results`, in virtual time. Returns the value of the gauge `invariant_violated`
 * after each check, a function that reads a metric, and the pause after each check.
 */
async function play(results, { intervalMs = 15_000, durationMs = 100 } = {}) {
  const registry = new Registry();
  const read = async (name) => (await registry.getSingleMetric(name).get()).values[0]?.value;
  const left = [...results];
  let nowMs = 0;
  const monitor = new InvariantMonitor({
    check: async () => {
      const result = left.shift();
      nowMs += result.durationMs ?? durationMs;
      if (result === down) throw down;
      return { ok: result.ok, laws: [{ name: 'every order is paid', expected: '', actual: '', ...result }] };
    },
    publish: registerInvariantMetrics(registry),
    intervalMs,
    logger: { warn: () => undefined },
    nowMs: () => nowMs,
  });
  const [gauge, pausesMs] = [[], []];
  while (left.length > 0) {
    const pauseMs = await monitor.runCheck();
    nowMs += pauseMs;
    pausesMs.push(pauseMs);
    gauge.push((await read('invariant_violated')) ?? 'absent');
  }
  return { gauge, read, pausesMs };
}

test.each([
  [
    'rises at the second check, and falls at once',
    [holds, unpaid('a'), unpaid('a', 'b'), holds],
    [0, 0, 1, 0],
  ],
  ['ignores different orders in flight', [holds, unpaid('a'), unpaid('b'), unpaid('c')], [0, 0, 0, 0]],
  ['rises for an invariant that lists no transactions', [holds, overdue, overdue], [0, 0, 1]],
  ['does not count an outage as time of a violation', [holds, overdue, down, overdue], [0, 0, 'absent', 0]],
  ['claims nothing after a start in a damaged shop', [unpaid('a'), unpaid('a')], ['absent', 1]],
  ['returns to 1 after an outage', [overdue, overdue, down, overdue], ['absent', 1, 'absent', 1]],
  ['stays 1 while new damage follows a repair', [unpaid('a'), unpaid('a'), unpaid('b')], ['absent', 1, 1]],
])('the gauge %s', async (_, results, expected) => {
  expect((await play(results)).gauge).toEqual(expected);
});

test('a short interval does not shorten the time that a violation must last', async () => {
  const { gauge } = await play([holds, overdue, overdue, overdue, overdue], { intervalMs: 5_000 });
  expect(gauge).toEqual([0, 0, 0, 0, 1]);
});

test('checks that stay slow use 5 % of the time, also if they fail', async () => {
  const { read, pausesMs } = await play([holds, holds, holds, holds, down, holds], { durationMs: 15_000 });
  expect(await read('invariants_check_seconds_total')).toBe(90);
  expect(pausesMs.slice(3)).toEqual([285_000, 285_000, 285_000]);
});

test('a check that has waited for a replica does not delay the next check', async () => {
  const { pausesMs } = await play([holds, holds, holds, holds, { ...holds, durationMs: 6_000 }]);
  expect(pausesMs.at(-1)).toBe(15_000);
});

test('slow checks confirm a violation after 15 s, and then return to their pace', async () => {
  const results = [holds, holds, holds, holds, unpaid('a'), unpaid('a')];
  const { gauge, pausesMs } = await play(results, { durationMs: 2_000 });
  expect([gauge.slice(4), pausesMs.slice(4)]).toEqual([
    [0, 1],
    [15_000, 38_000],
  ]);
});

test('a failed check is unknown, and does not count as the last check', async () => {
  const { read } = await play([down]);
  expect([await read('invariants_unknown'), await read('invariants_last_check_timestamp_seconds')]).toEqual([
    1, 0,
  ]);
});
