import { randomUUID } from 'node:crypto';
import { expect, it } from '@jest/globals';
import { branchesOfSet, maxPreparedBranches, nameOfSet } from './set-name.js';

it('the name of a prepared transaction lists its branches', () => {
  for (let count = 1; count <= maxPreparedBranches; count += 1) {
    const branches = Array.from({ length: count }, (_, index) => ({ gid: randomUUID(), branch: index }));
    const name = nameOfSet(branches);
    expect(branchesOfSet(name)).toEqual(branches);
  }
});

it('names of other prepared transactions list none', () => {
  const gid = randomUUID();
  for (const name of [`${gid}/0/3pc`, 'search', 'set:', 'set:short', `set:'${gid}`, `${gid}/100`])
    expect(branchesOfSet(name) ?? []).toEqual([]);
});
