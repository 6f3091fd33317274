import { describe, expect, it } from '@jest/globals';
import { judge, lagMsOf, leaseStateOf, maxLagMs, type Lease, type ServerStatus } from './server-status.js';

type Seen = Partial<Omit<ServerStatus, 'lease'>> & { lease?: Partial<Lease> | undefined };

function seen(member: string, { lease, ...rest }: Seen = {}): ServerStatus {
  return {
    member,
    sentAtMs: 1_000,
    clockMs: 50_000,
    inRecovery: member !== 'one',
    lsn: 100n,
    positions: [],
    lease: {
      epoch: 1,
      primaryName: 'one',
      leftMs: 3_000,
      renewal: 40,
      renewedAtMs: 49_900,
      synchronous: 'none',
      synchronousReplicas: 0,
      ...lease,
    },
    ...rest,
  };
}

const bare = (status: ServerStatus): ServerStatus => ({ ...status, lease: undefined });

/** Epoch, name of the primary, and end of its lease, at 1,200 by the clock of this process. */
function judged(statuses: ServerStatus[], knownEpoch = 0): unknown[] {
  const { epoch, primary } = judge(statuses, knownEpoch, 1_200);
  return [epoch, primary?.status.member, primary?.untilMs];
}

describe('the primary', () => {
  it('holds the lease, whose duration counts from the sending of the query', () => {
    expect(judged([seen('two'), seen('one', { sentAtMs: 700 })])).toEqual([1, 'one', 3_700]);
  });

  it('is unknown after its lease has expired', () => {
    expect(judged([seen('one', { lease: { leftMs: 200 } })])).toEqual([1, undefined, undefined]);
  });

  it('is unknown if the holder of the lease is in recovery, or if another server is writable', () => {
    expect(judged([seen('one', { inRecovery: true })])).toEqual([1, undefined, undefined]);
    expect(judged([seen('two', { inRecovery: false })])).toEqual([1, undefined, undefined]);
  });

  it('is unknown without a lease', () => {
    expect(judged([bare(seen('one'))])).toEqual([0, undefined, undefined]);
  });

  const promoted = seen('two', { inRecovery: false, lease: { epoch: 2, primaryName: 'two' } });
  it.each([
    ['first', [promoted, seen('one')]],
    ['last', [seen('one'), promoted]],
  ])('is the one of the latest epoch, if it responds %s', (_, statuses) => {
    expect(judged(statuses)).toEqual([2, 'two', 4_000]);
  });

  it('is unknown after any server has reported a later epoch', () => {
    const replica = seen('three', { lease: { epoch: 2, primaryName: 'two' } });
    expect(judged([seen('one'), replica])).toEqual([2, undefined, undefined]);
    expect(judged([seen('one')], 2)).toEqual([2, undefined, undefined]);
  });
});

describe('the maximum lag of a replica', () => {
  const primary = seen('one', { lsn: 900n });
  const { sentAtMs } = primary;

  it.each([50_000, 20_000, 80_000])(
    'is the age of the last replayed position, and grows until the primary responds again; its clock shows %d',
    (clockMs) => {
      const positions = [
        { lsn: 50n, sentAtMs: -2_250 },
        { lsn: 100n, sentAtMs: -2_000 },
        { lsn: 101n, sentAtMs: -1_750 },
      ];
      const probed = { ...primary, clockMs, positions };
      expect(maxLagMs(seen('two'), probed, sentAtMs)).toBe(3_000);
      expect(maxLagMs(seen('two'), probed, sentAtMs + 800)).toBe(3_800);
    },
  );

  it('is infinite if the replica is behind all known positions', () => {
    expect(maxLagMs(seen('two'), { ...primary, positions: [primary] }, sentAtMs)).toBe(Infinity);
  });

  it('is the time since the query of the primary, if the replica has replayed its complete log', () => {
    const replica = seen('two', { lsn: 900n, lease: { renewedAtMs: 1 } });
    expect(maxLagMs(replica, primary, sentAtMs + 800)).toBe(800);
  });

  it('is infinite without a response of the primary', () => {
    expect(maxLagMs(seen('two'), undefined, 0)).toBe(Infinity);
  });
});

describe('the lag of a replica', () => {
  const primary = seen('one', { lsn: 900n });

  it('is the age of the last replayed renewal, by the clock of the primary', () => {
    const replica = seen('two', { sentAtMs: 1_100, clockMs: 7, lease: { renewedAtMs: 47_000 } });
    expect(lagMsOf(replica, primary)).toBe(50_000 + 100 - 47_000 - 250);
  });

  it('follows from the missing renewals if the clock of the primary was set back', () => {
    const replica = seen('two', { lease: { renewal: 18 } });
    expect(lagMsOf(replica, { ...primary, clockMs: 20_000 })).toBe(5_000);
  });

  it('is zero if the replica has replayed the complete log', () => {
    expect(lagMsOf(seen('two', { lsn: 900n, lease: { renewedAtMs: 1 } }), primary)).toBe(0);
  });

  it('does not grow while the primary does not respond', () => {
    const lease = { renewedAtMs: 49_000 };
    const later = lagMsOf(seen('two', { sentAtMs: 60_000, lease }), primary);
    expect(later).toBe(lagMsOf(seen('two', { sentAtMs: 90_000, lease }), primary));
    expect(lagMsOf(seen('two', { lease }), undefined)).toBe(0);
  });
});

describe('the lease that the console shows', () => {
  const statesOf = (...statuses: ServerStatus[]) =>
    statuses.map((status) => leaseStateOf(status, judge(statuses, 0, 1_200).primary));
  const promoted = (leftMs: number) =>
    seen('two', { inRecovery: false, lease: { epoch: 2, primaryName: 'two', leftMs } });

  it('is valid for the primary, and absent for a replica', () => {
    expect(statesOf(seen('one'), seen('two'))).toEqual(['valid', undefined]);
  });

  it('is expired after its time, and after the promotion of another server', () => {
    expect(statesOf(seen('one', { lease: { leftMs: 200 } }))).toEqual(['expired']);
    expect(statesOf(seen('one'), promoted(3_000))).toEqual(['expired', 'valid']);
  });

  it('is not expired while a new primary waits for its first renewals', () => {
    expect(statesOf(promoted(-Infinity))).toEqual([undefined]);
  });
});
