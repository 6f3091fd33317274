import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { Controls } from './controls.js';

const original = { frontDoor: 'weighted', grpc: 'round-robin', adaptive: false, weights: { a: 50, b: 100 } };
const slow = { fault: { name: 'a', verb: 'slow', isOn: true } };
let setting, faults, controls, writes;

beforeEach(() => {
  jest.useFakeTimers();
  [setting, faults, writes] = [structuredClone(original), [], 'work'];
  const change = async (next) => {
    if (writes === 'work' || writes === 'lose-response')
      setting = { ...setting, ...next, weights: { ...setting.weights, ...next.weights } };
    if (writes.startsWith('lose')) throw new Error('no response');
  };
  const shop = {
    control: { balancing: { read: async () => setting, change } },
    listRequestFaults: async () => faults,
    act: async (name, { act, id }) => {
      faults =
        act === 'heal'
          ? faults.filter((fault) => fault.id !== id)
          : [...faults, { id: act, name, verb: act }];
      if (writes === 'lose-response') throw new Error('no response');
      return { id: act };
    },
  };
  controls = new Controls({ shop, launcher: () => undefined, logger: { warn: () => undefined } });
});
afterEach(() => void jest.useRealTimers());

test('the changes outlast a reload and a second tab, and end after the last page', async () => {
  const [first, second] = [controls.hold(), controls.hold()];
  await controls.change({ ...slow, balancing: { frontDoor: 'ip-hash', weights: { a: 10 } } });
  await controls.change({ ...slow, balancing: { frontDoor: 'least-conn' } });
  first();
  await jest.advanceTimersByTimeAsync(60_000);
  second();
  await jest.advanceTimersByTimeAsync(1_000);
  const reloaded = controls.hold();
  await jest.advanceTimersByTimeAsync(60_000);
  expect([setting.frontDoor, faults.length]).toEqual(['least-conn', 1]);
  reloaded();
  await jest.advanceTimersByTimeAsync(10_000);
  expect([controls.state, setting, faults]).toEqual(['restored', original, []]);
});

test('a page that never leaves holds the changes for ten minutes', async () => {
  controls.hold();
  await controls.change(slow);
  await jest.advanceTimersByTimeAsync(600_000);
  expect([controls.state, faults]).toEqual(['restored', []]);
});

test("a warm-up suspends only the screen's own faults, and a restore keeps them from returning", async () => {
  await controls.change(slow);
  faults.push({ id: 'foreign', name: 'b', verb: 'slow' });
  await controls.suspendFaults();
  expect(faults).toMatchObject([{ id: 'foreign' }]);
  await controls.resumeFaults();
  expect(faults).toMatchObject([{ id: 'foreign' }, { name: 'a' }]);
  const tour = controls.endTour();
  await controls.suspendFaults();
  await Promise.all([controls.restore(), controls.resumeFaults()]);
  expect([tour.aborted, controls.state, faults]).toMatchObject([true, 'restored', [{ id: 'foreign' }]]);
});

test('a restore keeps the changes of the command line', async () => {
  await controls.change({ ...slow, balancing: { frontDoor: 'ip-hash', grpc: 'ewma' } });
  setting = { ...setting, frontDoor: 'random-two', grpc: 'pinned' };
  faults.push({ id: 'foreign', name: 'a', verb: 'slow' });
  await controls.change({ balancing: { grpc: 'least-request' } });
  await controls.restore();
  expect([setting, faults]).toMatchObject([{ frontDoor: 'random-two', grpc: 'pinned' }, [{ id: 'foreign' }]]);
});

test.each(['lose-request', 'lose-response'])(
  'a change with an unknown outcome is restored: %s',
  async (loss) => {
    await controls.change({ balancing: { frontDoor: 'ip-hash' } });
    writes = loss;
    await expect(controls.change({ balancing: { frontDoor: 'least-conn' } })).rejects.toThrow('no response');
    writes = 'work';
    await controls.restore();
    expect(setting).toEqual(original);
  },
);

test('a fault whose response was lost is healed', async () => {
  writes = 'lose-response';
  await expect(controls.change(slow)).rejects.toThrow('no response');
  expect(faults).toHaveLength(1);
  writes = 'work';
  await controls.restore();
  expect(faults).toEqual([]);
});

test('a restore succeeds only after it was read back', async () => {
  await controls.change({ balancing: { frontDoor: 'ip-hash' } });
  writes = 'ignore';
  await controls.restore();
  expect(controls.state).toBe('restoring');
  await jest.advanceTimersByTimeAsync(600_000);
  expect(controls.state).toBe('restore-failed');
  writes = 'work';
  await controls.restore();
  expect([controls.state, setting]).toEqual(['restored', original]);
});
