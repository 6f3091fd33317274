import { expect, test } from '@jest/globals';
import { storeTable } from './store-table.js';

const member = (role) => ({
  name: 'store',
  address: '127.0.0.1:2379',
  lag: 0,
  state: role && { name: '', role, term: 1, committedIndex: 1, appliedIndex: 1, fsyncP99Ms: null },
});

test.each([
  [['leader', 'follower', undefined], 'Only 2 of 3 members respond. The store still accepts writes'],
  [['leader', undefined, undefined], 'Only 1 of 3 members respond. The store accepts no writes'],
  [['no leader', undefined, undefined], 'No member leads, so the store accepts no writes'],
])('says whether a store of %j accepts writes', (roles, verdict) =>
  expect(storeTable(roles.map(member))).toContain(verdict),
);
