import { describe, expect, it } from '@jest/globals';
import type { Memory, Seen, SynchronousMode } from '#protocols/failover/cluster.js';
import { Failover, type Decision } from '#protocols/failover/failover.js';
import { Leadership } from '#protocols/failover/leadership.js';
import { runFailover, type FailoverOutcome, type FailoverRun } from './failover/failover-simulation.js';

const names = ['postgres-1', 'postgres-2', 'postgres-3'];

const firstSeed = Number(process.env['TRISTATE_FIRST_SEED'] ?? 1);
const seedsOf = (count: number): number[] => Array.from({ length: count }, (_, index) => firstSeed + index);
/** The schedules of most tests. The search sets both variables. */
const seeds = seedsOf(Number(process.env['TRISTATE_SEEDS'] ?? 12));
/** A planted bug shows only in a few schedules, and each change of the protocol changes which. */
const seedsForBugs = seedsOf(100);

class Hasty extends Failover<Memory> {
  override decide(nowMs: number): Decision<Memory> {
    this.lease.overAtMs = Math.min(this.lease.overAtMs, this.lease.overAtMs - 1_500);
    return super.decide(nowMs);
  }
}

class Forgetful extends Failover<Memory> {
  override decide(nowMs: number): Decision<Memory> {
    this.lease.renewing = () => undefined;
    return super.decide(nowMs);
  }
}

class Unheeding extends Failover<Memory> {
  override heard({ epochPrimary: _, ...seen }: Seen): void {
    super.heard(seen);
  }
}

class Careless extends Failover<Memory> {
  override decide(nowMs: number): Decision<Memory> {
    const decision = super.decide(nowMs);
    if (decision.kind !== 'remember' || decision.memory.epoch === this.memory.epoch) return decision;
    const primary = names.find(
      (name) => name !== decision.memory.primary && this.lastOf(name)?.recovering === true,
    );
    return { ...decision, memory: { ...decision.memory, primary: primary ?? decision.memory.primary } };
  }
}

/** Message for a failed schedule, with its history and seed. */
function tellOf({ seed, synchronous }: FailoverRun, { broken, happened }: FailoverOutcome): string {
  return broken === undefined
    ? ''
    : [...happened, `Broken by seed ${seed}, ${synchronous}: ${broken}`].join('\n');
}

describe('a primary, its replicas and two instances of the database failover with crashes, pauses, partitions, jumps of clocks and slow statements', () => {
  it.each<SynchronousMode>(['flush', 'none'])(
    'with synchronous %s: never two primaries, nothing lost that must not be, and all is well in the end',
    (synchronous) => {
      let acknowledged = 0;
      let promotions = 0;
      for (const seed of seeds) {
        const run = { seed, synchronous, faults: true };
        const outcome = runFailover(run);
        expect(tellOf(run, outcome)).toBe('');
        acknowledged += outcome.acknowledged;
        promotions += outcome.promotions;
      }
      // The schedules contain the intended events.
      expect(promotions).toBeGreaterThan(seeds.length);
      expect(acknowledged).toBeGreaterThan(100 * seeds.length);
    },
  );

  const changing = { synchronous: 'flush', faults: true, changesMode: true } as const;
  const moreSeeds = seedsOf(5 * seeds.length);

  it('keeps every write of a synchronous mode, and admits every loss, while the mode changes', () => {
    const outcomes = moreSeeds.map((seed) => runFailover({ seed, ...changing }));
    for (const [index, outcome] of outcomes.entries())
      expect(tellOf({ seed: firstSeed + index, ...changing }, outcome)).toBe('');
    expect(outcomes.some(({ lost }) => lost > 0)).toBe(true);
  });

  it('promises nothing for a flush that the operator takes back before it is in force', () => {
    const run = { seed: 494_067_707, ...changing };
    expect(tellOf(run, runFailover(run))).toBe('');
  });

  it('loses no write under flush if the first primary gets its lease before its commits wait for a replica', () => {
    const run = { seed: 845_750_246, synchronous: 'flush', faults: true } as const;
    expect(tellOf(run, runFailover(run))).toBe('');
  });

  it('detects the bug: the synchronous replicas count before the checkpointer has read them', () => {
    const run = { ...changing, trustsVisibleNames: true };
    expect(moreSeeds.some((seed) => runFailover({ seed, ...run }).broken?.includes('lost'))).toBe(true);
  });

  it('detects the bug: a change to none forgets which replicas have the confirmed writes', () => {
    class Dropping extends Failover<Memory> {
      override remembered(memory: Memory, nowMs: number): void {
        super.remembered(
          memory.synchronous === 'none' ? { ...memory, synchronousReplicas: [] } : memory,
          nowMs,
        );
      }
    }
    const newFailover: FailoverRun['newFailover'] = (...args) => new Dropping(...args);
    expect(
      moreSeeds.some((seed) => runFailover({ seed, ...changing, newFailover }).broken?.includes('lost')),
    ).toBe(true);
  });

  it('never has two primaries, and loses nothing, although the services rest between their requests', () => {
    for (const seed of seeds) {
      const run = { seed, synchronous: 'flush', faults: true, hasSilences: true } as const;
      expect(tellOf(run, runFailover(run))).toBe('');
    }
    const calm = { seed: 1, synchronous: 'none', faults: false } as const;
    expect(runFailover({ ...calm, hasSilences: true }).probes).toBeLessThan(0.8 * runFailover(calm).probes);
  });

  it.each(['grace', 'waking'] as const)(
    'detects the unsafe rule for the lease after a rest: %s',
    (leaseRule) => {
      const run = { synchronous: 'none', faults: true, hasSilences: true, leaseRule } as const;
      const manySeeds = Array.from({ length: 100 }, (_, index) => index + 1);
      expect(
        manySeeds.some((seed) => runFailover({ seed, ...run }).broken?.includes('primary at once')),
      ).toBe(true);
    },
  );

  it('never has two primaries, and works again, although the record is lost between two failovers', () => {
    for (const seed of seeds) {
      const run = { seed, synchronous: 'none', faults: true, recordLostAfterMs: 30_000 } as const;
      expect(tellOf(run, runFailover(run))).toBe('');
    }
  });

  it('detects the bug: a lost record is not replaced by a later epoch in the tables', () => {
    const newFailover = (...parts: ConstructorParameters<typeof Unheeding>): Failover<Memory> =>
      new Unheeding(...parts);
    const run = { synchronous: 'none', faults: true, recordLostAfterMs: 30_000, newFailover } as const;
    expect(seeds.some((seed) => runFailover({ seed, ...run }).broken !== undefined)).toBe(true);
  });

  it.each([
    ['a replica is promoted before the lease is over', Hasty, 'at once'],
    ['renewals in flight are not counted', Forgetful, 'at once'],
    ['any replica is promoted', Careless, 'lost'],
  ])('detects the bug: %s', (_, Broken, broken) => {
    const newFailover = (...parts: ConstructorParameters<typeof Broken>): Failover<Memory> =>
      new Broken(...parts);
    const found = seedsForBugs.some((seed) =>
      runFailover({ seed, synchronous: 'flush', faults: true, newFailover }).broken?.includes(broken),
    );
    expect(found).toBe(true);
  });

  it.each(['wall-clock', 'first-sight'] as const)(
    'detects the unsafe rule for the end of a lease: %s',
    (leaseRule) => {
      const found = seedsForBugs.some((seed) =>
        runFailover({ seed, synchronous: 'none', faults: true, leaseRule }).broken?.includes(
          'primary at once',
        ),
      );
      expect(found).toBe(true);
    },
  );

  it('detects the bug: an instance forgets its promise not to take leadership', () => {
    class Unreliable extends Leadership {
      override promise(nowMs: number): boolean {
        return !this.isActive(nowMs);
      }
    }
    const newLeadership = (nowMs: number): Leadership => new Unreliable(nowMs);
    const found = seedsForBugs.some((seed) =>
      runFailover({ seed, synchronous: 'flush', faults: true, newLeadership }).broken?.includes(
        'two instances',
      ),
    );
    expect(found).toBe(true);
  });

  it("keeps its invariants with the chart's patience on a machine that always seems overloaded", () => {
    class Overloaded extends Failover<Memory> {
      override decide(nowMs: number): Decision<Memory> {
        this.overloaded(nowMs);
        return super.decide(nowMs);
      }
    }
    let promotions = 0;
    for (const seed of seeds) {
      const newFailover: FailoverRun['newFailover'] = (...args) => new Overloaded(...args);
      const run = { seed, synchronous: 'flush', faults: true, storeLeaseMs: 4_000, newFailover } as const;
      const outcome = runFailover(run);
      expect(tellOf(run, outcome)).toBe('');
      expect(outcome.lost).toBe(0);
      promotions += outcome.promotions;
    }
    expect(promotions).toBeGreaterThan(0);
  });

  it('never replaces a primary because of slow responses', () => {
    for (const seed of seeds.slice(0, 10)) {
      const { promotions, broken } = runFailover({ seed, synchronous: 'none', faults: false });
      expect({ promotions, broken }).toEqual({ promotions: 0, broken: undefined });
    }
  });
});
