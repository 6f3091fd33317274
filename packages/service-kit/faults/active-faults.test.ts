import { beforeEach, describe, expect, it } from '@jest/globals';
import type { Fault as WireFault } from '#generated/tristate/control/v1/control.js';
import { createLogger } from '../logging/logger.js';
import { Metrics } from '../metrics/metrics.js';
import type { ProtocolEvent } from '#protocols/trace/protocol-event.js';
import { Trace } from '../trace/trace.js';
import { ActiveFaults } from './active-faults.js';
import { InjectedFault } from './failpoints.js';

const point = 'coordinator.decision.after-log';
const order = { gid: 'gid-1', correlationId: 'watched' };
const other = { gid: 'gid-2', correlationId: 'other' };

function fault(change: Partial<WireFault> = {}): WireFault {
  return {
    id: 'fault-1',
    point,
    action: 'error',
    leftMs: 10_000,
    durationMs: 0,
    percent: 100,
    nth: 1,
    times: 0,
    correlationId: '',
    ...change,
  };
}

describe('an injected fault', () => {
  let now: number;
  let chance: number;
  let events: ProtocolEvent[];
  let done: string[];
  let faults: ActiveFaults;
  let metrics: Metrics;

  beforeEach(() => {
    now = 0;
    chance = 0;
    events = [];
    done = [];
    metrics = new Metrics({ service: 'test', process: 'test' });
    faults = new ActiveFaults({
      trace: new Trace('coordinator-1', (event) => events.push(event)),
      metrics,
      logger: createLogger({ name: 'test', service: 'order', logLevel: 'silent' }),
      random: () => chance,
      nowMs: () => now,
      process: {
        kill: () => done.push('killed'),
        pause: (durationMs) => done.push(`paused ${durationMs}`),
      },
    });
  });

  /** Returns how many of ten requests trigger the fault. */
  const hitsOfTen = async (occasion = order): Promise<number> => {
    let acted = 0;
    for (let turn = 0; turn < 10; turn += 1) {
      const hit = faults.hit(point, occasion);
      if (hit === undefined) continue;
      await expect(hit).rejects.toThrow(InjectedFault);
      acted += 1;
    }
    return acted;
  };

  it('has no effect at other failpoints', () => {
    expect(faults.hit(point, order)).toBeUndefined();
    faults.replace([fault()]);
    expect(faults.hit('coordinator.decision.before-log', order)).toBeUndefined();
  });

  it.each<[string, Partial<WireFault>, number]>([
    ['on every request', {}, 10],
    ['from the third request on', { nth: 3 }, 8],
    ['at most twice', { times: 2 }, 2],
    ['only on the third request', { nth: 3, times: 1 }, 1],
    ['never on other requests than its own', { correlationId: 'other' }, 0],
    ['on its own request', { correlationId: 'watched' }, 10],
  ])('acts %s', async (_name, change, expected) => {
    faults.replace([fault(change)]);
    expect(await hitsOfTen()).toBe(expected);
  });

  it('counts only its own request', async () => {
    faults.replace([fault({ correlationId: 'watched', nth: 2, times: 1 })]);
    expect(await hitsOfTen(other)).toBe(0);
    expect(faults.hit(point, order)).toBeUndefined();
    await expect(faults.hit(point, order)).rejects.toThrow(InjectedFault);
  });

  it('acts on the given percentage of requests', async () => {
    faults.replace([fault({ percent: 30 })]);
    let acted = 0;
    for (let hundredth = 0; hundredth < 100; hundredth += 1) {
      chance = hundredth / 100;
      const hit = faults.hit(point, order);
      if (hit === undefined) continue;
      acted += 1;
      await expect(hit).rejects.toThrow(InjectedFault);
    }
    expect(acted).toBe(30);
  });

  it('ends after its time, by the monotonic clock', async () => {
    faults.replace([fault({ leftMs: 1_000 })]);
    now = 999;
    expect(await hitsOfTen()).toBe(10);
    now = 1_000;
    expect(await hitsOfTen()).toBe(0);
  });

  it('keeps its counts and its end when it is sent again', async () => {
    faults.replace([fault({ times: 12, leftMs: 1_000 })]);
    expect(await hitsOfTen()).toBe(10);
    faults.replace([fault({ times: 12, leftMs: 5_000 }), fault({ id: 'fault-2', correlationId: 'nobody' })]);
    expect(await hitsOfTen()).toBe(2);
    now = 1_000;
    faults.replace([fault({ times: 0, leftMs: 5_000 })]);
    expect(await hitsOfTen()).toBe(0);
  });

  it('completes its last delay after its maximum of hits', async () => {
    faults.replace([fault({ action: 'delay', durationMs: 60, times: 1 })]);
    const started = performance.now();
    const delayed = faults.hit(point, order);
    faults.replace([]);
    expect(await delayed).toBe('go');
    expect(performance.now() - started).toBeGreaterThanOrEqual(50);
  });

  it('ends its delays when it is removed', async () => {
    faults.replace([fault({ action: 'delay', durationMs: 9_000 })]);
    const delayed = faults.hit(point, order);
    faults.replace([]);
    expect(await delayed).toBe('go');
    expect(faults.size).toBe(0);
    expect(faults.hit(point, order)).toBeUndefined();
  });

  it.each<[string, string, string]>([
    ['inventory.prepare.before-reply', 'drop-reply', 'drop'],
    ['inventory.prepare.after-receive', 'drop-request', 'drop'],
    ['inventory.prepare.after-receive', 'duplicate', 'duplicate'],
    ['inventory.prepare.after-log', 'delay', 'go'],
  ])('at %s with the action %s returns %s', async (where, action, expected) => {
    faults.replace([fault({ point: where, action, durationMs: 1 })]);
    expect(await faults.hit(where as typeof point, order)).toBe(expected);
  });

  it('drops a message even if other faults act at the same failpoint', async () => {
    const at = { point: 'inventory.prepare.after-receive' };
    faults.replace([
      fault({ ...at, id: 'a', action: 'duplicate' }),
      fault({ ...at, id: 'b', action: 'drop-request' }),
      fault({ ...at, id: 'c', action: 'delay', durationMs: 1 }),
    ]);
    expect(await faults.hit('inventory.prepare.after-receive', order)).toBe('drop');
  });

  it('is reported before it kills or pauses the process, and pauses at most for its remaining time', async () => {
    faults.reportTo(({ action }, gid, _atUs, mustArrive) => {
      done.push(`told ${action} ${gid} ${mustArrive}`);
      return Promise.resolve();
    });
    faults.replace([
      fault({ id: 'a', action: 'pause', durationMs: 60_000 }),
      fault({ id: 'b', action: 'crash' }),
    ]);
    await faults.hit(point, order);
    expect(done).toEqual(['told pause gid-1 true', 'paused 10000', 'told crash gid-1 true', 'killed']);
  });

  it('records each hit in the trace and in the metrics', async () => {
    faults.replace([fault({ action: 'delay', durationMs: 1, times: 2 })]);
    for (let turn = 0; turn < 3; turn += 1) await faults.hit(point, order);
    expect(events.map(({ gid, process, what }) => ({ gid, process, what }))).toEqual(
      Array(2).fill({
        gid: 'gid-1',
        process: 'coordinator-1',
        what: { kind: 'fault', point, action: 'delay' },
      }),
    );
    const counted = await metrics.registry.getSingleMetricAsString('faults_acted_total');
    expect(counted).toContain('action="delay"');
    expect(counted).toMatch(/ 2$/m);
  });

  it.each<[string, Partial<WireFault>]>([
    ['an unknown point', { point: 'coordinator.decision.after-lunch' }],
    ['an unknown action', { action: 'format-disk' }],
    ['an action that cannot happen there', { action: 'drop-request' }],
    ['no percentage', { percent: 0 }],
    ['over 100 percent', { percent: 101 }],
    ['an invalid first request', { nth: 0 }],
    ['a negative count', { times: -1 }],
    ['no time to live', { leftMs: 0 }],
    ['a time to live of a day', { leftMs: 86_400_000 }],
    ['a delay of an hour', { durationMs: 3_600_000 }],
  ])('is ignored with %s, without an effect on a valid one', async (_name, change) => {
    faults.replace([fault(change), fault({ id: 'right' })]);
    expect(faults.size).toBe(1);
    expect(await hitsOfTen()).toBe(10);
  });

  it('is one of at most 64', () => {
    faults.replace(Array.from({ length: 100 }, (_, index) => fault({ id: `fault-${index}` })));
    expect(faults.size).toBe(64);
  });
});
