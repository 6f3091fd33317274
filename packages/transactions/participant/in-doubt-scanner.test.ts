import { expect, test } from '@jest/globals';
import { afterFailoverMs, InDoubtScanner } from './in-doubt-scanner.js';

test('an overdue branch of 3PC gives the coordinator time after a failover, and then decides alone', async () => {
  let nowMs = 0;
  let enterEpoch;
  const decidedAtMs = [];
  const scanner = new InDoubtScanner({
    database: {
      members: { onEpoch: (listener) => (enterEpoch = listener) },
      run: () => Promise.resolve([{ kind: 'three-phase', gid: 'overdue', branch: 0 }]),
    },
    handlers: [{ schema: 'account' }],
    threePhase: { decideAlone: () => void decidedAtMs.push(nowMs) },
    clock: { nowMs: () => nowMs },
  });
  await scanner.scan();
  nowMs = 1_000;
  enterEpoch(2);
  for (nowMs of [1_000, 999 + afterFailoverMs, 1_000 + afterFailoverMs]) await scanner.scan();
  expect(decidedAtMs).toEqual([0, 1_000 + afterFailoverMs]);
});
