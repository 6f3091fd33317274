import { describe, expect, test } from '@jest/globals';

import type { Memory } from './cluster.js';
import {
  decideStart,
  holdBackMs,
  mustBeReplaced,
  quickDeathsBeforeClone,
  type FolderState,
  type Situation,
} from './decide-start.js';

const cloneAfterMs = 3_000;
const record: Memory = {
  epoch: 3,
  primary: 'postgres-2',
  phase: 'steady',
  mode: 'hot',
  synchronous: 'none',
  synchronousReplicas: [],
  cloneOrders: { 'postgres-3': 2 },
};
const first: Memory = { ...record, epoch: 1 };
const stuck: Memory = {
  ...record,
  phase: 'stuck',
  synchronousReplicas: ['postgres-3'],
  cloneOrders: { 'postgres-3': 3 },
};
const ofPrimary: FolderState = { exists: true, isStandby: false, executedCloneOrder: 0 };
const ofReplica: FolderState = { exists: true, isStandby: true, executedCloneOrder: 2 };
const missing: FolderState = { exists: false, isStandby: false, executedCloneOrder: 0 };

const situation: Situation = {
  member: 'postgres-2',
  record,
  folder: ofPrimary,
  hasCrashed: true,
  cloneAfterMs,
  quickDeaths: 1,
  heldMs: 0,
  liveOthers: 2,
  primaryForMs: 60_000,
  hasFailover: true,
};

describe('decideStart for the primary', () => {
  test.each<[string, Partial<Situation>, string]>([
    ['delays the restart after a crash while a replica can be promoted', {}, 'wait'],
    ['restarts it after a long delay without a promotion', { heldMs: holdBackMs }, 'start'],
    ['starts it after an orderly stop', { hasCrashed: false }, 'start'],
    ['restarts it at once without a database failover', { hasFailover: false }, 'start'],
    ['restarts it at once if failovers are manual', { record: { ...record, mode: 'cold' } }, 'start'],
    ['restarts it at once if no replica is running', { liveOthers: 0 }, 'start'],
    [
      'restarts it at once if a new primary would lack its synchronous replica',
      { liveOthers: 1, record: { ...record, synchronous: 'flush' } },
      'start',
    ],
    ['restarts it if no replica can be promoted', { record: { ...record, phase: 'stuck' } }, 'start'],
    [
      'starts it as a replica if its promotion is in progress',
      { record: { ...record, phase: 'failing-over' }, folder: ofReplica },
      'start',
    ],
    [
      'restarts it at once if no replica has all its writes',
      { record: { ...record, synchronousReplicas: ['postgres-2'] } },
      'start',
    ],
    ['creates the database of a new cluster', { folder: missing, record: first, liveOthers: 0 }, 'create'],
    ['creates no database beside a running server', { folder: missing, record: first }, 'wait'],
    [
      'creates no database while the replicas of the first epoch are down',
      { folder: missing, record: { ...first, synchronousReplicas: ['postgres-3'] }, liveOthers: 0 },
      'wait',
    ],
    [
      'creates a database if no server has data',
      { folder: missing, liveOthers: 0, isEmptyEverywhere: true },
      'create',
    ],
    ['does not start it without its data', { folder: missing }, 'wait'],
  ])('%s', (_, change, expected) => {
    expect(decideStart({ ...situation, ...change })).toBe(expected);
  });
});

describe('decideStart for a replica', () => {
  const replica: Situation = { ...situation, member: 'postgres-3', folder: ofReplica };
  test.each<[string, Partial<Situation>, string]>([
    ['starts it with its data', {}, 'start'],
    ['clones it if it has no data', { folder: missing }, 'clone'],
    ['clones it if it was a primary', { folder: { ...ofPrimary, executedCloneOrder: 2 } }, 'clone'],
    [
      'delays the clone of a former primary while the shop recovers',
      { folder: { ...ofPrimary, executedCloneOrder: 2 }, primaryForMs: cloneAfterMs - 1 },
      'wait',
    ],
    [
      'clones a former primary at once if the new one has no other replica',
      { folder: { ...ofPrimary, executedCloneOrder: 2 }, primaryForMs: 0, liveOthers: 1 },
      'clone',
    ],
    ['clones it after a new clone request', { folder: { ...ofReplica, executedCloneOrder: 1 } }, 'clone'],
    ['delays its clone after a promotion', { folder: missing, primaryForMs: 0 }, 'wait'],
    ['clones it at once in a new cluster', { folder: missing, primaryForMs: 0, record: first }, 'clone'],
    ['starts it despite a clone request if a promotion must hear it', { record: stuck }, 'start'],
    [
      'does not start it with data that a forced promotion has passed over',
      { record: { ...stuck, setAsideOrders: { 'postgres-3': 3 } } },
      'clone',
    ],
    ['clones it after repeated crashes', { quickDeaths: quickDeathsBeforeClone }, 'clone'],
  ])('%s', (_, change, expected) => {
    expect(decideStart({ ...replica, ...change })).toBe(expected);
  });
});

describe('mustBeReplaced', () => {
  test('is false for a replica that a promotion must hear, despite a clone request', () => {
    expect(mustBeReplaced('postgres-3', stuck, ofReplica)).toBe(false);
  });

  test.each<[string, string, FolderState, boolean]>([
    ['is false for the primary', 'postgres-2', ofPrimary, false],
    ['is false for the next primary before its promotion', 'postgres-2', ofReplica, false],
    ['is false for a replica', 'postgres-3', ofReplica, false],
    ['is true for a former primary', 'postgres-1', ofPrimary, true],
    [
      'is true for a replica after a clone request',
      'postgres-3',
      { ...ofReplica, executedCloneOrder: 1 },
      true,
    ],
    ['is false for a server without data', 'postgres-3', missing, false],
  ])('%s', (_, member, folder, expected) => {
    expect(mustBeReplaced(member, record, folder)).toBe(expected);
  });
});
