import { describe, expect, test } from '@jest/globals';
import { MembershipView } from './members-view.js';
import {
  acceptView,
  asConfigured,
  fromWire,
  toWire,
  type MemberView,
  type View,
} from '#contract/membership/view.js';

const member = (name: string, change: Partial<MemberView> = {}): MemberView => ({
  name,
  service: name.replace(/-\d+$/, ''),
  httpAddress: `${name}:80`,
  grpcAddress: `${name}:81`,
  rpcAddress: '',
  state: 'alive',
  draining: false,
  slowStartShare: 1,
  overloaded: false,
  ejected: false,
  weight: 100,
  ...change,
});

const view = (members: readonly MemberView[], change: Partial<View> = {}): View => ({
  epoch: 5,
  version: 3,
  settled: true,
  detector: 'phi-accrual',
  balancing: asConfigured,
  shedding: '',
  members,
  ...change,
});

const known = view([member('order-1'), member('order-2'), member('account-1')]);
const namesOf = (accepted: View | undefined): string[] => (accepted?.members ?? []).map(({ name }) => name);

describe('a received view', () => {
  test('is accepted if it is newer, or from a later control plane', () => {
    for (const newer of [{ version: 4 }, { epoch: 6, version: 1 }])
      expect(acceptView(known, view([member('order-1'), member('account-1')], newer))).toMatchObject(newer);
  });

  test.each([
    ['is late', { version: 3 }],
    ['is from an earlier control plane', { epoch: 4, version: 99 }],
    ['is from a control plane that has just started', { epoch: 6, version: 1, settled: false }],
  ])('is ignored if it %s', (_, change) => {
    expect(acceptView(known, view([], change))).toBe(known);
  });

  test('is ignored if the control plane has just started, so that the configuration applies', () => {
    expect(acceptView(undefined, view([], { settled: false }))).toBeUndefined();
  });

  describe('from a control plane that is warming up', () => {
    const warmingUp = { epoch: 6, version: 1, settled: false };
    const statesOf = (accepted: View | undefined): string[] =>
      (accepted?.members ?? []).map(({ name, state }) => `${name} ${state}`);

    test.each([
      ['had left', []],
      ['was leaving', [member('order-2', { state: 'leaving' })]],
      ['was dead', [member('order-2', { state: 'dead' })]],
    ])('brings back a member that %s, and keeps the members that have not connected yet', (_, before) => {
      const accepted = acceptView(view([member('order-1'), ...before]), view([member('order-2')], warmingUp));
      expect(statesOf(accepted)).toEqual(['order-1 alive', 'order-2 alive']);
    });

    test('reports a leaving member, but changes no setting and does not block the complete view', () => {
      const told = view([member('order-1', { state: 'leaving' })], { ...warmingUp, shedding: 'off' });
      const accepted = acceptView(known, told);
      expect(statesOf(accepted)).toEqual(['order-1 leaving', 'order-2 alive', 'account-1 alive']);
      expect({ ...accepted, members: known.members }).toEqual(known);
      const complete = view(known.members, { epoch: 6, version: 2 });
      expect(acceptView(accepted, complete)).toBe(complete);
    });

    test('is ignored if no member has changed its state, or if it arrives late', () => {
      expect(acceptView(known, view([member('order-1', { weight: 50 })], warmingUp))).toBe(known);
      expect(acceptView(known, view([member('order-3')], { version: 2, settled: false }))).toBe(known);
    });
  });

  test('never removes all members of a service', () => {
    const told = view([member('order-2')], { version: 4 });
    expect(namesOf(acceptView(known, told))).toEqual(['order-2', 'account-1']);
    expect(namesOf(acceptView(known, view([], { version: 4 })))).toEqual(namesOf(known));
  });

  test('is the same after its conversion for gRPC', () => {
    expect(fromWire(toWire(known))).toEqual(known);
  });
});

test('the membership view reports changes, and lists the usable members of a service', () => {
  const held = new MembershipView(0.5);
  let changes = 0;
  const end = held.onChange(() => (changes += 1));
  held.update(view([], { settled: false }));
  expect([held.members('order'), changes]).toEqual([[], 0]);
  held.update(known);
  held.update(
    view([member('order-1', { state: 'dead' }), member('order-2'), member('account-1')], { version: 4 }),
  );
  expect(held.members('order').map(({ name }) => name)).toEqual(['order-2']);
  end();
  held.update(view([member('order-1', { draining: true }), member('order-2')], { version: 5 }));
  expect(held.members('order').map(({ name }) => name)).toEqual(['order-2']);
  expect(changes).toBe(2);
});

test('a service is overloaded if most of its members are', () => {
  const held = new MembershipView(0.5);
  expect(held.isOverloaded('order')).toBe(false);
  const tell = (version: number, ...pressed: boolean[]): void =>
    held.update(
      view(
        pressed.map((overloaded, index) => member(`order-${index + 1}`, { overloaded })),
        { version },
      ),
    );
  tell(3, true, false, false);
  expect(held.isOverloaded('order')).toBe(false);
  tell(4, true, false, true);
  expect([held.isOverloaded('order'), held.isOverloaded('account')]).toEqual([true, false]);
});
