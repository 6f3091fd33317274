import { expect, it } from '@jest/globals';
import { RecentTransactions } from './recent-transactions.js';

it('knows which transactions it may have forgotten, in whatever order they have ended', () => {
  const recent = new RecentTransactions<true>(2);
  for (const gid of ['c', 'a', 'd', 'b']) recent.set(gid, true);
  const gids = ['a', 'b', 'c', 'd', 'e'];
  expect(gids.filter((gid) => recent.get(gid))).toEqual(['b', 'd']);
  expect(gids.filter((gid) => recent.mayHaveForgotten(gid))).toEqual(['a', 'b', 'c']);
});
