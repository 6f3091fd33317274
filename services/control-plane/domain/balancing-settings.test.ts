import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { createLogger } from '#service-kit/logging/logger.js';
import { AuditLog } from './audit-log.js';
import { BalancingSettings, type BalancedMember } from './balancing-settings.js';

const silent = createLogger({ name: 'test', service: 'control-plane', logLevel: 'silent' });
const configured = { frontDoor: 'round-robin', grpc: 'ewma', adaptive: false, eject: false } as const;

const member = (name: string, load = 0.5, isSettled = true): BalancedMember => ({
  name,
  service: name.split('-')[0] ?? '',
  load,
  isSettled,
});

describe('the balancing of the shop', () => {
  let members: BalancedMember[];
  let told: number;
  let audit: AuditLog;
  let balancing: BalancingSettings;

  beforeEach(() => {
    members = [member('order-1'), member('order-2'), member('account-1')];
    told = 0;
    audit = new AuditLog(silent);
    balancing = new BalancingSettings({
      configured,
      members: () => members,
      audit,
      changed: () => (told += 1),
    });
  });
  afterEach(() => balancing.close());

  test('equals the configuration, except for changed parts', () => {
    expect(balancing.current()).toEqual({
      ...configured,
      weights: { 'order-1': 100, 'order-2': 100, 'account-1': 100 },
    });
    expect(balancing.change({ frontDoor: 'weighted', weights: { 'order-2': 300 } })).toBeUndefined();
    expect(balancing.view()).toEqual({ ...configured, frontDoor: 'weighted' });
    expect([balancing.weightOf('order-1'), balancing.weightOf('order-2')]).toEqual([100, 300]);
    expect(told).toBe(1);
    expect(audit.list().map(({ what }) => what)).toEqual(['balancing-changed']);
  });

  test('lets a weight be taken back while its member restarts', () => {
    balancing.change({ weights: { 'order-2': 300 } });
    members = [member('order-1')];
    expect(balancing.change({ weights: { 'order-2': 100 } })).toBeUndefined();
    expect(balancing.weightOf('order-2')).toBe(100);
  });

  test.each([
    [{ frontDoor: 'ewma' }, 'unknown-strategy', /frontDoor: there is no ewma; there are round-robin, /],
    [{ grpc: 'fastest' }, 'unknown-strategy', /grpc: there is no fastest/],
    [{ weights: { 'order-9': 5 } }, 'unknown-member', /no member order-9; there are order-1, /],
    [{ weights: { 'order-1': 0 } }, 'weight-out-of-range', /1 to 1000, not 0/],
    [{ weights: { 'order-1': -5 } }, 'weight-out-of-range', /order-1/],
    [{ weights: { 'order-1': 1.5 } }, 'weight-out-of-range', /whole number/],
    [{ weights: { 'order-1': 1_001 } }, 'weight-out-of-range', /1000/],
  ])('rejects %j as a whole, with a reason', (wrong, code, detail) => {
    const before = balancing.current();
    const refusal = balancing.change({ adaptive: true, grpc: 'ip-hash', ...wrong });
    expect(refusal?.code).toBe(code);
    expect(refusal?.detail).toMatch(detail);
    expect(balancing.current()).toEqual(before);
    expect(told).toBe(0);
  });

  test('adapts weights to the load within a service, only while this is enabled', () => {
    members = [member('order-1', 0.9), member('order-2', 0.3), member('account-1', 0.9)];
    balancing.adapt();
    expect(told).toBe(0);
    balancing.change({ adaptive: true });
    for (let round = 0; round < 5; round += 1) balancing.adapt();
    expect(balancing.weightOf('order-1')).toBeLessThan(100);
    expect([balancing.weightOf('order-2'), balancing.weightOf('account-1')]).toEqual([100, 100]);
    balancing.change({ adaptive: false });
    expect(balancing.weightOf('order-1')).toBe(100);
  });

  test('scales the given weights, and ignores members that are starting', () => {
    members = [member('order-1', 0.9), member('order-2', 0.1, false)];
    balancing.change({ adaptive: true, weights: { 'order-1': 200 } });
    for (let round = 0; round < 5; round += 1) balancing.adapt();
    expect(balancing.weightOf('order-1')).toBe(200);
    members = [member('order-1', 1), member('order-2', 0.1)];
    for (let round = 0; round < 50; round += 1) balancing.adapt();
    expect(balancing.weightOf('order-1')).toBe(20);
  });
});
