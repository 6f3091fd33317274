import { beforeEach, describe, expect, it } from '@jest/globals';
import { createLogger } from '#service-kit/logging/logger.js';
import { AuditLog } from './audit-log.js';
import { InjectedFaults, type FaultRequest, type FaultView } from './injected-faults.js';
import { targetsOf, type Target } from './targets.js';

const silent = createLogger({ name: 'test', service: 'control-plane', logLevel: 'silent' });
const crash: FaultRequest = { point: 'coordinator.decision.after-log', action: 'crash', ttlMs: 10_000 };
const drop: FaultRequest = { point: 'inventory.prepare.before-reply', action: 'drop-reply', ttlMs: 10_000 };

const processes = [
  'coordinator-1',
  'coordinator-2',
  'inventory-1',
  'inventory-2',
  'account',
  'control-plane',
].map((name, index) => ({
  name,
  service: name.replace(/-\d+$/, ''),
  httpAddress: '127.0.0.1:1',
  grpcAddress: `127.0.0.1:${index + 2}`,
}));

describe('InjectedFaults', () => {
  let now: number;
  let changes: number;
  let audit: AuditLog;
  let faults: InjectedFaults;

  const newFaults = (targets: readonly Target[]): InjectedFaults =>
    new InjectedFaults({ targets, audit, changed: () => (changes += 1), nowMs: () => now });

  beforeEach(() => {
    now = 0;
    changes = 0;
    audit = new AuditLog(silent);
    faults = newFaults(targetsOf({ stage: 10, url: '', processes }));
  });

  const add = (request: FaultRequest): FaultView => {
    const added = faults.add(request);
    if (added.result === 'refused') throw new Error(`${added.code}: ${added.detail}`);
    return added.fault;
  };

  it.each<[string, Partial<FaultRequest>, string, RegExp]>([
    ['an unknown failpoint', { point: 'coordinator.lunch.before-log' }, 'unknown-failpoint', /lunch/],
    ['an invalid failpoint', { point: '__proto__' }, 'unknown-failpoint', /__proto__/],
    ['an unknown action', { action: 'format-disk' }, 'unknown-action', /crash, pause/],
    ['an action of Object', { action: 'toString' }, 'unknown-action', /toString/],
    ['an action that cannot happen there', { action: 'duplicate' }, 'action-not-possible-here', /delay/],
    ['an unknown process', { process: 'coordinator-3' }, 'unknown-target', /coordinator-1, coordinator-2/],
    ['a process without this failpoint', { process: 'inventory-1' }, 'unknown-target', /coordinator-1/],
    ['a point of a service that does not run', { point: 'order.prepare.before-log' }, 'unknown-target', /no/],
  ])('rejects %s, and changes nothing', (_name, change, code, detail) => {
    const added = faults.add({ ...crash, ...change });
    expect(added).toEqual({ result: 'refused', code, detail: expect.stringMatching(detail) });
    expect([faults.list(), audit.list(), changes]).toEqual([[], [], 0]);
  });

  it('rejects all faults if the services share one process, and lists no failpoints', () => {
    const alone = [{ name: 'monolith', service: 'monolith', httpAddress: '127.0.0.1:1' }];
    faults = newFaults(targetsOf({ stage: 1, url: '', processes: alone }));
    expect(faults.add(crash)).toMatchObject({ result: 'refused', code: 'no-failpoints-here' });
    expect(faults.points()).toEqual([]);
  });

  it('rejects a fault above the maximum', () => {
    for (let i = 0; i < 64; i += 1) add(drop);
    expect(faults.add(drop)).toMatchObject({ result: 'refused', code: 'limit-reached' });
    now = 10_000;
    expect(faults.add(drop)).toMatchObject({ result: 'added' });
  });

  it('lists the failpoints of running processes with their possible actions', () => {
    const points = new Map(faults.points().map(({ point, actions }) => [point, actions]));
    expect(points.get('coordinator.decision.after-log')).toEqual(['crash', 'pause', 'delay', 'error']);
    expect(points.get('inventory.prepare.before-reply')).toContain('drop-reply');
    expect(points.has('order.prepare.before-reply')).toBe(false);
  });

  it.each<[string | undefined, string[]]>([
    [undefined, ['inventory-1', 'inventory-2']],
    ['inventory', ['inventory-1', 'inventory-2']],
    ['inventory-2', ['inventory-2']],
  ])('sends a fault for %s to the matching processes', (process, expected) => {
    expect(add({ ...drop, process }).processes).toEqual(expected);
    const told = processes.map(({ name }) => name).filter((name) => faults.faultsOf(name).length > 0);
    expect(told).toEqual(expected);
  });

  it('crashes a process once by default, and repeats other actions without limit', () => {
    expect(add(crash)).toMatchObject({ times: 1, percent: 100, nth: 1 });
    expect(add({ ...crash, times: 3 })).toMatchObject({ times: 3 });
    expect(add(drop)).not.toHaveProperty('times');
    expect(add({ ...drop, action: 'pause' })).toMatchObject({ durationMs: 5_000 });
    expect(add({ ...drop, action: 'delay', durationMs: 7 })).toMatchObject({ durationMs: 7 });
  });

  it('ends a fault after its time, and records this in the audit log', () => {
    const { id } = add(drop);
    now = 9_999;
    expect(faults.list()).toMatchObject([{ id, leftMs: 1 }]);
    expect(faults.faultsOf('inventory-1')).toMatchObject([{ id, leftMs: 1 }]);
    now = 10_000;
    expect(faults.faultsOf('inventory-1')).toEqual([]);
    expect(faults.list()).toEqual([]);
    expect(faults.listEnded()).toMatchObject([{ id, ended: 'time-is-up' }]);
    expect(audit.list()).toMatchObject([
      { who: 'control-plane', what: 'fault-ended', detail: { id, ended: 'time-is-up' } },
      { who: 'admin', what: 'fault-added', detail: { id } },
    ]);
  });

  it('removes each fault once', () => {
    const { id } = add(drop);
    add(crash);
    expect([faults.remove(id), faults.remove(id), faults.remove('')]).toEqual([true, false, false]);
    expect([faults.removeAll(), faults.removeAll()]).toEqual([1, 0]);
    expect(audit.list().filter(({ what }) => what === 'fault-removed')).toHaveLength(2);
  });

  it('counts the hits of all processes together', () => {
    const { id } = add({ ...drop, times: 5 });
    const left = (process: string): number | undefined => faults.faultsOf(process)[0]?.times;
    faults.acted('inventory-1', id);
    faults.acted('inventory-1', id);
    faults.acted('inventory-2', id);
    // Each process gets the limit of 5 minus the triggers in other processes, because it subtracts its own triggers.
    expect([left('inventory-1'), left('inventory-2')]).toEqual([4, 3]);
    faults.detached('inventory-1');
    expect([left('inventory-1'), left('inventory-2')]).toEqual([2, 3]);
    faults.acted('inventory-1', id);
    faults.acted('inventory-2', id);
    expect(faults.faultsOf('inventory-1')).toEqual([]);
    expect(faults.listEnded()).toMatchObject([{ id, ended: 'acted-often-enough', acted: 5 }]);
    expect(faults.acted('inventory-2', id)).toMatchObject({ id });
    expect(faults.acted('inventory-2', 'nobody')).toBeUndefined();
  });
});
