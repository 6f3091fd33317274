import { expect, it } from '@jest/globals';
import { judgeIsolation } from './last-piece.js';

const order = { code: 'insufficient-funds' };
const turnedAway = { order, rival: { outcome: 'REJECTED', code: 'out-of-stock' }, piecesLeft: 1 } as const;
const served = { order, rival: { outcome: 'CONFIRMED' }, piecesLeft: 0 } as const;

it('expects a saga to turn the buyer away, and 2PC to serve the buyer', () => {
  expect(
    judgeIsolation([
      { ...turnedAway, protocol: 'saga' },
      { ...served, protocol: '2pc' },
    ]).ok,
  ).toBe(true);
});

it.each([
  { ...turnedAway, protocol: '2pc' },
  { ...served, protocol: 'saga' },
  { ...turnedAway, protocol: 'tcc', piecesLeft: 0 },
  { ...served, protocol: '2pc', order: { code: 'participant-unavailable' } },
])('fails after %j', (act) => {
  expect(judgeIsolation([act])).toMatchObject({ ok: false, unexpected: [act.protocol] });
});
