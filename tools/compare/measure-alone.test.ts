import { afterEach, expect, jest, test } from '@jest/globals';
import { awaitResponse } from './measure-alone.js';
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
