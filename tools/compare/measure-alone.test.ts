import { afterEach, expect, jest, test } from '@jest/globals';
import { awaitResponse, measureAlone } from './measure-alone.js';
import { Tally } from './send-block.js';

const server = { name: '127.0.0.1:3001', address: '127.0.0.1:3001' };

/** Each probe takes 4 s on the clock, and has the next of the `ends`: an error, `ok`, or `nothing` for no request. */
function probing(...ends: string[]) {
  let nowMs = 0;
  jest.spyOn(performance, 'now').mockImplementation(() => nowMs);
  return async () => {
    const [end, total] = [ends.shift(), new Tally()];
    nowMs += 4_000;
    if (end !== 'nothing') total.add(1, end === 'ok' ? undefined : end);
    return { ...total.toBlock(), total, complaints: [] };
  };
}

afterEach(() => void jest.restoreAllMocks());

test('probes that sent no request blame no server', async () => {
  const probe = probing('nothing', 'nothing', 'nothing', 'ok');
  expect(await awaitResponse(server, probe, 20)).toMatchObject({ requests: 1, errors: 0 });
});

test('a queue excuses timeouts for as long as it can last, and no other error', async () => {
  const after = (error: string, queuedMs: number) =>
    awaitResponse(server, probing(error, error, error, 'ok'), 20, queuedMs);
  expect(await after('timeout', 20_000)).toMatchObject({ errors: 0 });
  expect(await after('timeout', 0)).toBe('timeout');
  expect(await after('status 502', 20_000)).toBe('status 502');
});

/** A server that takes 10 ms, with six workers. Each long probe has the next of the `speeds`, as a share of its capacity. */
function measureWith(...speeds: number[]) {
  const probe = async (_, connections, durationMs, warmUpMs) => {
    const rate = 100 * Math.min(connections, 6) * (warmUpMs === undefined ? 1 : speeds.shift());
    const total = new Tally();
    const successesMs = Array.from(
      { length: (rate * durationMs) / 1_000 },
      (_, index) => (1_000 * index) / rate,
    );
    for (const _ of successesMs) total.add((1_000 * connections) / rate, undefined);
    return { ...total.toBlock(), total, successesMs, seconds: durationMs / 1_000, complaints: [] };
  };
  return measureAlone([server], probe, { ceiling: 2_000, untilMs: Infinity });
}

test('a capacity counts as known only if long probes agree', async () => {
  expect(await measureWith(1, 1)).toMatchObject([{ capacity: 600, isRepeatable: true }]);
  expect(await measureWith(1, 0.5, 1, 0.5, 1)).toMatchObject([
    { isRepeatable: false, capacityRange: { min: 300, max: 600 } },
  ]);
});
