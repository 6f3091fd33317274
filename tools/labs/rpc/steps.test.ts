import { expect, test } from '@jest/globals';
import { averageSteps } from './steps.js';

test('the steps of typical calls add up to their total', () => {
  // Ten calls whose step N takes N µs. Two of them were interrupted in the sixth step.
  const client: number[] = [];
  const server: number[] = [0, 0, 0, 0, 0];
  for (let call = 0; call < 10; call += 1) {
    const start = call * 10_000;
    const pause = call < 2 ? 5_000 : 0;
    const at = (step: number): number => start + (step * (step + 1)) / 2 + (step >= 6 ? pause : 0);
    client.push(...[0, 1, 2, 8, 9, 10].map(at));
    server.push(...[3, 4, 5, 6, 7].map(at));
  }
  // The server has moments of an earlier call, too.
  expect(averageSteps('rpc', client, server)).toEqual({
    transport: 'rpc',
    calls: 10,
    stepsUs: [1, 2, 3, 4, 5, 6, 7, 8, 9, 10],
    totalUs: 55,
  });
});
