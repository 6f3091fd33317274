import { describe, expect, it, jest } from '@jest/globals';
import { createLogger } from '#service-kit/logging/logger.js';
import { Trace } from '#service-kit/trace/trace.js';
import type { LogRecord } from '#protocols/commit/messages.js';
import type { LoggedTransaction } from './coordinator-log.js';
import { Repairs, type RepairPhase } from './repair.js';

type Answer = 'done' | 'refused' | undefined;

interface Setting {
  readonly records?: LogRecord[];
  readonly repair?: 'undoing' | 'repaired';
  /** Returns the answer of a branch, or undefined if the branch does not answer. */
  readonly answer?: (branch: number, phase: RepairPhase) => Answer;
}

const begin: LogRecord = { kind: 'begin' };
const diverged: LogRecord[] = [
  begin,
  { kind: 'pre-commit' },
  { kind: 'diverged', branches: [1] },
  { kind: 'end' },
];

/** Sets up the repair of a transaction with three branches. `happened` lists all records and messages in order. */
function newRepairsForTest({ records = diverged, repair, answer = () => 'done' }: Setting = {}) {
  const happened: string[] = [];
  const branch = { participant: 'shop', action: 'work', payload: { amount: 1 }, routingKey: 'key' };
  const found: LoggedTransaction = {
    transaction: { gid: 'order-1', protocol: '3pc', branches: [branch, branch, branch], correlationId: 'a' },
    records,
    ...(repair === undefined ? {} : { repair }),
  };
  const repairs: Repairs = new Repairs({
    log: {
      append: () => Promise.resolve(),
      appendRepair: (_, kind, detail) => {
        happened.push(`log ${kind} ${detail}`);
        return Promise.resolve();
      },
      read: (gid) => Promise.resolve(gid === 'order-1' ? found : undefined),
      readOpen: () => Promise.resolve([]),
      outcomeOf: () => Promise.resolve(undefined),
      readMaxGid: () => Promise.resolve(''),
      passEnded: () => Promise.resolve(),
      flushed: () => Promise.resolve(),
    },
    sender: {
      sendRepair: ({ gid }, branch, phase) => {
        happened.push(`${phase} ${branch}`);
        const said = answer(branch, phase);
        if (said !== undefined) queueMicrotask(() => repairs.receive(gid, branch, phase, said));
      },
    },
    isOpen: () => false,
    trace: new Trace('coordinator-1'),
    logger: createLogger({ name: 'test', service: 'coordinator', logLevel: 'silent' }),
  });
  return { repairs, happened, transaction: found.transaction };
}

const redo = ['redo 0', 'redo 1', 'redo 2'];
const undo = ['undo 2', 'undo 1', 'undo 0'];

describe('the repair of a diverged transaction', () => {
  it('executes the missing branch', async () => {
    const { repairs, happened } = newRepairsForTest();
    expect(await repairs.repair('order-1')).toBe('committed');
    expect(happened).toEqual([...redo, 'log repaired committed']);
  });

  it('undoes all branches if the missing one is rejected, and logs this decision first', async () => {
    const answer = (branch: number, phase: RepairPhase): Answer =>
      branch === 1 && phase === 'redo' ? 'refused' : 'done';
    const { repairs, happened } = newRepairsForTest({ answer });
    expect(await repairs.repair('order-1')).toBe('undone');
    expect(happened).toEqual([
      'redo 0',
      'redo 1',
      'log undoing undone-by-repair',
      ...undo,
      'log repaired undone',
    ]);
  });

  it('continues to undo the branches after an interruption', async () => {
    const { repairs, happened } = newRepairsForTest({ repair: 'undoing' });
    expect(await repairs.repair('order-1')).toBe('undone');
    expect(happened).toEqual([...undo, 'log repaired undone']);
  });

  it.each<[string, Setting]>([
    ['has been repaired', { repair: 'repaired' }],
    ['has not diverged', { records: [begin, { kind: 'pre-commit' }, { kind: 'end' }] }],
  ])('does nothing for a transaction that %s', async (_, setting) => {
    const { repairs, happened } = newRepairsForTest(setting);
    expect(await repairs.repair('order-1')).toBe('nothing-to-repair');
    expect(happened).toEqual([]);
  });

  it('reports an unknown transaction', async () => {
    expect(await newRepairsForTest().repairs.repair('order-2')).toBe('unknown-transaction');
  });

  it('retries a silent branch, and runs once for simultaneous requests', async () => {
    jest.useFakeTimers({ doNotFake: ['queueMicrotask'] });
    try {
      let asked = 0;
      const answer = (branch: number): Answer => (branch !== 2 || (asked += 1) > 2 ? 'done' : undefined);
      const { repairs, happened } = newRepairsForTest({ answer });
      const both = [repairs.repair('order-1'), repairs.repair('order-1')];
      await jest.advanceTimersByTimeAsync(1_000);
      expect(await Promise.all(both)).toEqual(['committed', 'committed']);
      expect(happened).toEqual([...redo, 'redo 2', 'redo 2', 'log repaired committed']);
    } finally {
      jest.useRealTimers();
    }
  });

  it.each([
    [undefined, 'does not respond'],
    ['refused', 'cannot be undone'],
  ] as const)('ends with an error if the response to an undo is %s', async (said, error) => {
    jest.useFakeTimers({ doNotFake: ['queueMicrotask'] });
    try {
      const { repairs, happened } = newRepairsForTest({ repair: 'undoing', answer: () => said });
      const ended = repairs.repair('order-1').catch(String);
      await jest.runAllTimersAsync();
      expect(await ended).toContain(error);
      expect(new Set(happened)).toEqual(new Set(['undo 2']));
    } finally {
      jest.useRealTimers();
    }
  });

  it('ends without a record when its coordinator is no longer active', async () => {
    const { repairs, happened } = newRepairsForTest({ answer: () => undefined });
    const repair = repairs.repair('order-1');
    const cutOff = expect(repair).rejects.toThrow('cut off');
    await Promise.resolve();
    await Promise.resolve();
    repairs.close();
    await cutOff;
    expect(happened).toEqual(['redo 0']);
  });
});

describe('the repair of a transaction about which the books disagree', () => {
  const setting = { records: [begin, { kind: 'end' }] as LogRecord[] };

  it.each([
    ['committed', 'its order is CONFIRMED', { gid: 'order-1', isConfirmed: true, isStored: true }],
    ['undone', 'its order is REJECTED', { gid: 'order-1', isConfirmed: false, isStored: true }],
    ['undone', 'its order is lost', { gid: 'order-1', isConfirmed: false, isStored: false }],
    ['committed', 'the log has lost it', { gid: 'order-2', isConfirmed: true, isStored: true }],
    ['unknown-transaction', 'both have lost it', { gid: 'order-2', isConfirmed: false, isStored: false }],
  ])('ends as %s if %s', async (result, _, { gid, isConfirmed, isStored }) => {
    const { repairs, transaction } = newRepairsForTest(setting);
    const mismatch = { isConfirmed, transaction: isStored ? { ...transaction, gid } : undefined };
    expect(await repairs.repair(gid, mismatch)).toBe(result);
  });

  it('does nothing without a protocol', async () => {
    const { repairs, happened, transaction } = newRepairsForTest(setting);
    const gid = 'order-2';
    const mismatch = { isConfirmed: true, transaction: { ...transaction, gid, protocol: 'none' as const } };
    expect([await repairs.repair(gid, mismatch), happened]).toEqual(['nothing-to-repair', []]);
  });
});
