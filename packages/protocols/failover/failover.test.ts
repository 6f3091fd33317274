import { beforeEach, describe, expect, test } from '@jest/globals';
import type { Memory, Seen } from './cluster.js';
import { timings } from './timings.js';
import { keepsForAll, primary, replica, Watched } from './failover-for-test.js';

const { leaseMs, marginMs, returnMs, stuckMs, strayMs } = timings;

describe('a failover', () => {
  let watched: Watched;

  beforeEach(() => {
    watched = new Watched();
    watched.says('a', primary);
    watched.says('b', {});
    watched.says('c', {});
  });

  test('does not happen while the primary renews its lease', () => {
    expect(watched.pass(60_000)).toMatchObject({ kind: 'act', renew: true, actions: [] });
  });

  describe('of a primary that accepts no new connections', () => {
    const refusing = { refusesConnections: true };
    const flush = { synchronous: 'flush', synchronousReplicas: ['b', 'c'] } as const;

    test.each([{}, flush])('waits for the end of its lease, and renews it no more (%j)', (mode) => {
      watched.start(mode);
      const attached = ['b', 'c'].map((name) => ({ name, flushed: 100n }));
      const names = 'synchronous' in mode ? ['b', 'c'] : [];
      watched.says('a', { sending: { ...keepsForAll, names, attached } });
      watched.pass(5_000);
      watched.says('a', refusing);
      const { overAtMs } = watched.failover.lease;
      expect(watched.pass(10_000)).toMatchObject({
        memory: { epoch: 2, primary: 'b' },
        why: 'the primary accepted no new connections',
      });
      expect(watched.nowMs).toBe(overAtMs);
      // The choice of b may be written to the cluster record at any moment now. So the old primary must not continue,
      // even if it has recovered.
      watched.failover.heard({ ...replica('a'), ...primary, askedAtMs: watched.nowMs });
      expect(watched.failover.mayContinue(watched.nowMs)).toBe(false);
    });

    test.each<[string, Partial<Memory>, Partial<Seen> | undefined]>([
      ['in cold mode', { mode: 'cold' }, {}],
      ['if the replicas are down', {}, undefined],
      ['if the replicas accept no connections either', {}, refusing],
    ])('does not happen %s, and the open sessions keep the lease', (_, change, replicas) => {
      watched.start(change);
      watched.says('a', refusing);
      for (const name of ['b', 'c']) watched.says(name, replicas);
      expect(watched.pass(60_000)).toMatchObject({ kind: 'act', renew: true });
      expect(watched.failover.lease.leftMs(watched.nowMs)).toBe(leaseMs);
    });

    test('happens by command without making the old primary read-only, once a replica has its whole log', () => {
      watched.start({ mode: 'cold' });
      watched.says('a', { ...refusing, lsn: 200n });
      watched.failover.order(undefined, watched.nowMs);
      expect(watched.pass(5_000)).toEqual({ kind: 'act', actions: [], renew: false });
      watched.says('c', { lsn: 200n });
      expect(watched.pass(100)).toMatchObject({ memory: { epoch: 2, primary: 'c' } });
    });
  });

  describe('after a sign of an overload', () => {
    beforeEach(() => {
      watched.pass(1_000);
      watched.failover.overloaded(watched.nowMs);
    });

    test.each<[string, Partial<Seen> | undefined]>([
      ['is silent', undefined],
      ['responds, but cannot write its lease', {}],
      ['accepts no new connections', { refusesConnections: true }],
    ])('waits for a connected primary that %s, but not for ever', (_, state) => {
      watched.says('a', state);
      expect(watched.pass(timings.overloadMs - 100, false)).toMatchObject({ kind: 'act', renew: true });
      watched.failover.overloaded(Number.POSITIVE_INFINITY);
      expect(watched.pass(2 * leaseMs, false)).toMatchObject({ memory: { epoch: 2 } });
    });

    test('replaces a crashed primary as soon as its lease is over', () => {
      watched.says('a', undefined);
      for (const name of ['b', 'c']) watched.says(name, { streaming: false });
      expect(watched.pass(leaseMs + marginMs, false)).toMatchObject({ memory: { epoch: 2 } });
    });

    test('does not delay a hand-over', () => {
      watched.failover.order(undefined, watched.nowMs);
      watched.says('a', { readOnly: true });
      expect(watched.pass(leaseMs + marginMs)).toMatchObject({ why: 'by command' });
    });
  });

  test('does not happen if the primary is silent for less than its lease', () => {
    watched.pass(1_000);
    watched.says('a', undefined);
    expect(watched.pass(leaseMs - 500, false).kind).toBe('act');
    watched.says('a', primary);
    expect(watched.pass(10_000)).toMatchObject({ kind: 'act', renew: true });
  });

  test('does not happen if the primary responds again before the decision, even after its lease has expired', () => {
    watched.pass(1_000);
    watched.says('b', undefined);
    watched.says('c', undefined);
    watched.says('a', undefined);
    watched.pass(leaseMs + marginMs + 1_000, false);
    watched.says('a', primary);
    watched.says('b', {});
    expect(watched.pass(10_000)).toMatchObject({ kind: 'act', renew: true });
  });

  test('does not happen while no replica can be promoted, even long after the lease has expired', () => {
    watched.pass(1_000);
    watched.says('b', undefined);
    watched.says('c', undefined);
    // The primary responds, but no renewal succeeds until long after the end of its lease.
    const decision = watched.pass(leaseMs + marginMs + returnMs + stuckMs + 1_000, false);
    expect(watched.remember(decision)).toMatchObject({ epoch: 1, primary: 'a', phase: 'stuck' });
    expect(watched.remember(watched.pass(1_000))).toMatchObject({ epoch: 1, primary: 'a', phase: 'steady' });
    expect(watched.pass(10_000)).toMatchObject({ kind: 'act', renew: true });
  });

  test('records the decision, promotes the replica, opens it, and only then renews the lease', () => {
    watched.pass(1_000);
    watched.says('a', undefined);
    watched.says('c', { lsn: 200n, streaming: false });
    const lostAtMs = watched.nowMs;
    expect(watched.remember(watched.pass(10_000, false))).toMatchObject({
      epoch: 2,
      primary: 'c',
      phase: 'failing-over',
    });
    expect(watched.nowMs - lostAtMs).toBeGreaterThanOrEqual(leaseMs);
    expect(watched.pass(0)).toMatchObject({
      actions: [{ type: 'promote', member: 'c', epoch: 2, timeline: 1 }],
      renew: false,
    });
    watched.says('c', { recovering: false, timeline: 2 });
    expect(watched.pass(0)).toMatchObject({
      actions: [{ type: 'open', member: 'c', epoch: 2 }],
      renew: false,
    });
    watched.says('c', { epoch: 2, sending: keepsForAll });
    expect(watched.pass(0)).toMatchObject({
      actions: [{ type: 'follow', member: 'b', primary: 'c' }],
      renew: true,
    });
    watched.says('b', { follows: 'c' });
    expect(watched.remember(watched.pass(1_000))).toMatchObject({ epoch: 2, phase: 'steady' });
    expect(watched.pass(1_000)).toMatchObject({ kind: 'act', renew: true, actions: [] });
  });

  test('continues after a crash of the database failover, without a second wait for the old lease', () => {
    watched.start({ epoch: 2, primary: 'b', phase: 'failing-over' });
    watched.says('a', undefined);
    watched.says('b', { streaming: false });
    expect(watched.pass(0)).toMatchObject({ actions: [{ type: 'promote', member: 'b' }] });
  });

  describe('from a primary that still sends its log', () => {
    const promotion = { actions: [{ type: 'promote', member: 'b' }] };

    beforeEach(() => {
      watched.start({ epoch: 2, primary: 'b', phase: 'failing-over' });
      watched.says('a', { readOnly: true });
    });

    test('promotes only when the other replica has left that primary, and has no more log than the successor', () => {
      expect(watched.pass(100)).toMatchObject({ actions: [{ type: 'follow', member: 'c', primary: 'b' }] });
      watched.says('c', { follows: 'b' });
      expect(watched.pass(100)).toMatchObject({ actions: [] });
      watched.says('c', { streaming: false, lsn: 120n });
      expect(watched.pass(100)).toMatchObject({ actions: [] });
      watched.says('b', { lsn: 120n });
      expect(watched.pass(0)).toMatchObject(promotion);
    });

    test('does not wait for ever for a replica that does not leave', () => {
      expect(watched.pass(timings.leaveMs)).toMatchObject(promotion);
    });
  });

  test('chooses another replica if the promoted one becomes silent', () => {
    watched.start({ epoch: 2, primary: 'b', phase: 'failing-over' });
    watched.says('a', undefined);
    watched.pass(500);
    watched.says('b', undefined);
    expect(watched.remember(watched.pass(10_000))).toMatchObject({ epoch: 3, primary: 'c' });
  });

  test('makes a former primary read-only when it restarts', () => {
    watched.start({ epoch: 2, primary: 'b' });
    watched.says('b', { ...primary, epoch: 2 });
    watched.says('c', { follows: 'b' });
    expect(watched.pass(0)).toMatchObject({ actions: [{ type: 'make-read-only', member: 'a' }] });
    watched.says('a', { readOnly: true });
    expect(watched.pass(0)).toMatchObject({ actions: [] });
  });

  test('is stuck while no server can be promoted, until the primary responds again', () => {
    watched.pass(1_000);
    for (const name of ['a', 'b', 'c']) watched.says(name, undefined);
    expect(watched.remember(watched.pass(20_000, false))).toMatchObject({ epoch: 1, phase: 'stuck' });
    expect(watched.nowMs).toBeGreaterThanOrEqual(leaseMs + stuckMs);
    watched.says('a', primary);
    expect(watched.remember(watched.pass(2_000))).toMatchObject({ epoch: 1, phase: 'steady' });
  });

  test('continues with the primary that the servers know if its record was lost', () => {
    watched.says('a', { ...primary, readOnly: true, epoch: 1 });
    watched.says('b', { ...primary, epoch: 5, epochPrimary: 'b' });
    watched.says('c', { follows: 'b', epoch: 5, epochPrimary: 'b' });
    expect(watched.remember(watched.pass(0))).toMatchObject({ epoch: 5, primary: 'b', phase: 'steady' });
    expect(watched.pass(10_000)).toMatchObject({ kind: 'act', renew: true, actions: [] });
  });

  test('hears all replicas before a synchronous promotion if its record was lost', () => {
    watched.start({ synchronous: 'flush' });
    watched.says('a', { recovering: true, epoch: 5, epochPrimary: 'b', lsn: 50n });
    watched.says('b', undefined);
    watched.says('c', undefined);
    expect(watched.remember(watched.pass(0))).toMatchObject({ epoch: 5, synchronousReplicas: ['a', 'c'] });
    expect(watched.remember(watched.pass(60_000))).toMatchObject({ epoch: 5, phase: 'stuck' });
    watched.says('c', { epoch: 5, epochPrimary: 'b', lsn: 90n });
    expect(watched.remember(watched.pass(1_000))).toMatchObject({ epoch: 6, primary: 'c' });
  });

  test('still promotes no replica after a lost record, if the primary may have run alone', () => {
    watched.start({ synchronousReplicas: ['a'] });
    watched.says('b', undefined);
    for (const name of ['a', 'c']) watched.says(name, { recovering: true, epoch: 5, epochPrimary: 'b' });
    expect(watched.remember(watched.pass(0))).toMatchObject({ epoch: 5, synchronousReplicas: ['b'] });
    expect(watched.remember(watched.pass(60_000))).toMatchObject({ epoch: 5, phase: 'stuck' });
  });

  test('waits for a command in cold mode', () => {
    watched.start({ mode: 'cold' });
    watched.says('a', undefined);
    expect(watched.pass(60_000).kind).toBe('act');
    watched.failover.order(undefined, watched.nowMs);
    expect(watched.remember(watched.pass(1_000))).toMatchObject({ epoch: 2, primary: 'b' });
  });

  test('by command makes the primary read-only, and then promotes the requested replica with its complete log', () => {
    watched.pass(1_000);
    watched.says('a', { lsn: 150n });
    watched.failover.order('c', watched.nowMs);
    const decision = watched.pass(leaseMs + marginMs);
    expect(decision).toMatchObject({ actions: [{ type: 'make-read-only', member: 'a' }], renew: false });
    watched.says('a', { readOnly: true });
    watched.pass(500);
    watched.says('c', { lsn: 150n });
    watched.says('b', { lsn: 150n });
    expect(watched.remember(watched.pass(1_000))).toMatchObject({ epoch: 2, primary: 'c' });
  });

  test('by command is rejected if the requested replica does not respond, and the primary continues', () => {
    watched.pass(1_000);
    watched.says('c', undefined);
    watched.failover.order('c', watched.nowMs);
    watched.says('a', { readOnly: true });
    expect(watched.pass(20_000)).toMatchObject({ refused: 'c cannot be reached' });
    expect(watched.pass(0)).toMatchObject({ actions: [{ type: 'open', member: 'a' }] });
    watched.says('a', { readOnly: false });
    expect(watched.pass(10_000)).toMatchObject({ kind: 'act', renew: true, actions: [] });
  });

  test('waits for answers first, if the database failover itself was paused', () => {
    watched.pass(1_000);
    watched.nowMs += 60_000;
    expect(watched.pass(10_000)).toMatchObject({ kind: 'act', renew: true });
  });

  test('requests one clone of a replica whose log has diverged from the primary', () => {
    watched.start({ epoch: 2, primary: 'b' });
    watched.says('a', undefined);
    const ends = [{ timeline: 1, lsn: 80n }];
    watched.says('b', { ...primary, epoch: 2, timeline: 2, sending: { ...keepsForAll, ends } });
    watched.says('c', { follows: 'b', streaming: false });
    const memory = watched.remember(watched.pass(10_000));
    expect(memory.cloneOrders).toEqual({ c: 1 });
    expect(watched.nowMs).toBeGreaterThanOrEqual(strayMs);
    expect(watched.pass(10_000)).toMatchObject({ kind: 'act', actions: [] });
  });

  test('requests the clone of a diverged replica that streams for a moment at each attempt', () => {
    watched.start({ epoch: 2, primary: 'b' });
    watched.says('a', undefined);
    const ends = [{ timeline: 1, lsn: 80n }];
    watched.says('b', { ...primary, epoch: 2, timeline: 2, sending: { ...keepsForAll, ends } });
    watched.says('c', { follows: 'b', streaming: false });
    watched.pass(100);
    watched.says('c', { streaming: true });
    expect(watched.remember(watched.pass(strayMs)).cloneOrders).toEqual({ c: 1 });
  });

  test('waits for a replica that has only lost its connection to the primary', () => {
    watched.says('c', { streaming: false, lsn: 50n });
    expect(watched.pass(timings.stallMs - 100)).toMatchObject({ kind: 'act', renew: true, actions: [] });
  });
});
