import { expect, it } from '@jest/globals';
import { CurrentWal } from '../consistency/current-wal.js';
import { EpochHistory } from './epoch-history.js';

function walOf(...starts) {
  const history = new EpochHistory();
  history.add(starts);
  return new CurrentWal(Object.assign(history, { epoch: history.latest }));
}

it('loses every position of the epochs that a restore has replaced, and keeps the positions before its backup', () => {
  const wal = walOf([1, 0n], [5, 900n, false, true]);
  expect(wal.locationOf({ epoch: 1, lsn: 900n })).toBe(900n);
  expect(wal.locationOf({ epoch: 1, lsn: 901n })).toBe('lost');
  expect(wal.locationOf({ epoch: 3, lsn: 100n })).toBe('lost');
});

it('keeps the positions of an epoch whose start a synchronous failover has not replicated', () => {
  expect(walOf([1, 0n], [3, 900n, true]).locationOf({ epoch: 2, lsn: 950n })).toBe(900n);
});
