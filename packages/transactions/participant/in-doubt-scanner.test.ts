import { expect, test } from '@jest/globals';
import { afterFailoverMs, InDoubtScanner } from './in-doubt-scanner.js';

/** Returns a scanner whose database always reports one overdue 3PC branch, which was prepared at `preparedAtMs`. */
function newScanner({ preparedAtMs = -3_000, firstConnectionAtMs = -60_000 } = {}) {
  const state = { nowMs: 0, firstConnectionAtMs, isDatabaseDown: false, enterEpoch: undefined };
  state.members = { outages: 0, onEpoch: (listener) => (state.enterEpoch = listener) };
  const decidedAtMs = [];
  const overdue = () => ({ kind: 'three-phase', gid: 'a', branch: 0, ageMs: state.nowMs - preparedAtMs });
  const scanner = new InDoubtScanner({
    database: {
      members: state.members,
      run: () => (state.isDatabaseDown ? Promise.reject(new Error('down')) : Promise.resolve([overdue()])),
    },
    handlers: [{ schema: 'account' }],
    threePhase: { decideAlone: () => void decidedAtMs.push(state.nowMs) },
    firstConnectionAtMs: () => state.firstConnectionAtMs,
    clock: { nowMs: () => state.nowMs },
  });
  const scanAt = async (...timesMs) => {
    for (state.nowMs of timesMs) await scanner.scan();
  };
  return { state, decidedAtMs, scanAt };
}

test('an overdue branch of 3PC gives the coordinator time after a failover, and then decides alone', async () => {
  const { state, decidedAtMs, scanAt } = newScanner();
  await scanAt(0);
  state.nowMs = 1_000;
  state.enterEpoch(2);
  await scanAt(1_000, 999 + afterFailoverMs, 1_000 + afterFailoverMs);
  expect(decidedAtMs).toEqual([0, 1_000 + afterFailoverMs]);
});

test('an overdue branch of 3PC gives the coordinator time after a database outage without a failover', async () => {
  const { state, decidedAtMs, scanAt } = newScanner();
  state.isDatabaseDown = true;
  await expect(scanAt(1_000)).rejects.toThrow('down');
  state.isDatabaseDown = false;
  await scanAt(1_500, 999 + afterFailoverMs, 1_000 + afterFailoverMs);
  expect(decidedAtMs).toEqual([1_000 + afterFailoverMs]);
});

test('a branch of 3PC from before a restart waits until a coordinator has connected and has had time', async () => {
  const { state, decidedAtMs, scanAt } = newScanner({ firstConnectionAtMs: Infinity });
  await scanAt(0, 600_000);
  state.firstConnectionAtMs = 600_000;
  await scanAt(600_000, 599_999 + afterFailoverMs, 600_000 + afterFailoverMs);
  expect(decidedAtMs).toEqual([600_000 + afterFailoverMs]);
});

test('a branch of 3PC that was prepared just after a restart decides alone after its usual timeout', async () => {
  const { decidedAtMs, scanAt } = newScanner({ firstConnectionAtMs: 0, preparedAtMs: 1 });
  await scanAt(3_001);
  expect(decidedAtMs).toEqual([3_001]);
});

test('an outage between two scans gives the coordinator time too', async () => {
  const { state, decidedAtMs, scanAt } = newScanner();
  state.members.outages += 1;
  await scanAt(1_000, 999 + afterFailoverMs, 1_000 + afterFailoverMs);
  expect(decidedAtMs).toEqual([1_000 + afterFailoverMs]);
});

test.each([
  ['no branch is open', [{ kind: 'clock' }], 2_500],
  ['a branch is open, but not overdue', [{ kind: 'open' }], 500],
])('the pause after a scan that has found that %s', async (_, rows, pauseMs) => {
  const pausesMs = [];
  const scanner = new InDoubtScanner({
    database: { members: { onEpoch: () => undefined }, run: () => Promise.resolve(rows) },
    handlers: [{ schema: 'account' }],
    clock: { nowMs: () => 0, after: (delayMs) => void pausesMs.push(delayMs) },
  });
  await scanner.scan();
  scanner.start();
  expect(pausesMs).toEqual([pauseMs]);
});
