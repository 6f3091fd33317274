import { beforeEach, describe, expect, test } from '@jest/globals';
import type { MemberState } from '#protocols/failure-detector/member-view.js';
import { MembershipView } from './members-view.js';
import { asConfigured, type MemberView, type View } from '#contract/membership/view.js';
import { KnownCallees } from '../balancing/known-callees.js';
import { ViewCallees } from './view-callees.js';

const member = (
  name: string,
  state: MemberState = 'alive',
  change: Partial<MemberView> = {},
): MemberView => ({
  name,
  service: name.split('-')[0] ?? '',
  httpAddress: `${name}:80`,
  grpcAddress: `${name}:50`,
  rpcAddress: '',
  state,
  draining: false,
  slowStartShare: 1,
  overloaded: false,
  weight: 100,
  ...change,
});

describe('the instances that a process calls', () => {
  let view: MembershipView;
  let callees: ViewCallees;
  let version: number;

  beforeEach(() => {
    version = 0;
    view = new MembershipView(0.5);
    callees = new ViewCallees(view, new KnownCallees(new Map([['order', ['a:1', 'b:1']]]), 'ewma'));
  });
  const tell = (members: readonly MemberView[], change: Partial<View> = {}): void => {
    version += 1;
    const plain = {
      epoch: 1,
      version,
      settled: true,
      detector: 'periodic',
      balancing: asConfigured,
    } as const;
    view.update({ ...plain, shedding: '', members, ...change });
  };
  const addresses = (): string[] => callees.targets('order').map(({ address }) => address);

  test('are the configured ones until the control plane reports others', () => {
    expect(addresses()).toEqual(['a:1', 'b:1']);
    expect(callees.strategy).toBe('ewma');
    tell([member('account-1')]);
    expect(addresses()).toEqual(['a:1', 'b:1']);
    tell([member('order-1')], { balancing: { frontDoor: 'weighted', grpc: 'least-conn', adaptive: false } });
    expect(addresses()).toEqual(['order-1:50']);
    expect(callees.strategy).toBe('least-conn');
  });

  test('have their weights, and a smaller share during a slow start', () => {
    tell([member('order-1', 'alive', { weight: 30, slowStartShare: 0.25 })]);
    expect(callees.targets('order')).toEqual([{ address: 'order-1:50', weight: 30, slowStartShare: 0.25 }]);
  });

  test('exclude suspected and dead ones, if enough others remain', () => {
    tell([member('order-1', 'suspect'), member('order-2')]);
    expect(addresses()).toEqual(['order-2:50']);
    tell([member('order-1', 'dead'), member('order-2')]);
    expect(addresses()).toEqual(['order-2:50']);
    tell([member('order-1', 'suspect'), member('order-2', 'suspect'), member('order-3')]);
    expect(addresses()).toEqual(['order-1:50', 'order-2:50', 'order-3:50']);
    expect(callees.addresses('order')).toHaveLength(3);
  });

  test('exclude those without gRPC', () => {
    tell([member('order-1', 'alive', { grpcAddress: '' })]);
    expect(addresses()).toEqual(['a:1', 'b:1']);
  });

  test('change with the view, and each change is reported until the listener is removed', () => {
    let told = 0;
    const stop = callees.onChange(() => (told += 1));
    tell([member('order-1')]);
    stop();
    tell([member('order-2')]);
    expect(told).toBe(1);
  });
});
