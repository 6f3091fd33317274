import { describe, expect, it } from '@jest/globals';
import { noFailpoints } from '#service-kit/faults/failpoints.js';
import { createLogger } from '#service-kit/logging/logger.js';
import { Metrics } from '#service-kit/metrics/metrics.js';
import { TransactionRuntime, type Transaction } from '#transactions/runtime/transaction-runtime.js';
import { Trace } from '#service-kit/trace/trace.js';
import { ActiveCoordinator, type Term } from './active-coordinator.js';
import type { CoordinatorLog } from './coordinator-log.js';
import { InDoubt } from './in-doubt.js';

const transaction: Transaction = {
  gid: 'order-1',
  protocol: '2pc',
  branches: Array.from({ length: 3 }, () => ({
    participant: 'shop',
    action: 'work',
    payload: { amount: 1 },
    routingKey: 'key',
  })),
  correlationId: 'a-request',
};

/** Creates a coordinator whose participants accept every message immediately. */
function newCoordinatorForTest(known: Partial<CoordinatorLog>, ready: Promise<void> = Promise.resolve()) {
  const [sent, written]: [string[], string[]] = [[], []];
  const log: CoordinatorLog = {
    append: (_, { kind }) => {
      written.push(kind);
      return Promise.resolve();
    },
    read: () => Promise.resolve(undefined),
    readOpen: () => Promise.resolve([]),
    readMaxGid: () => Promise.resolve(''),
    passEnded: () => Promise.resolve(),
    outcomeOf: () => Promise.resolve(undefined),
    appendRepair: () => Promise.resolve(),
    flushed: () => Promise.resolve(),
    ...known,
  };
  const logger = createLogger({ name: 'test', service: 'coordinator', logLevel: 'silent' });
  const trace = new Trace('coordinator-1', () => undefined);
  const metrics = new Metrics({ service: 'test', process: 'test' });
  const runtime: TransactionRuntime = new TransactionRuntime({
    log,
    sender: {
      send: ({ phase, branch, gid }) => {
        sent.push(`${phase} ${branch}`);
        queueMicrotask(() => runtime.receive(gid, { type: 'done', branch, phase }));
        return undefined;
      },
    },
    failpoints: noFailpoints,
    trace,
    metrics,
    logger,
    maxOpen: 1,
  });
  const inDoubt = new InDoubt({ log, isOpen: (gid) => runtime.isOpen(gid), trace, metrics, logger });
  const channels = { ready: () => ready, whyUndeliverable: () => undefined, close: () => undefined };
  const term = { number: 2, log, runtime, inDoubt, channels } as unknown as Term;
  const door = { resume: () => undefined, suspend: () => undefined };
  return { coordinator: new ActiveCoordinator(() => term, door, logger), inDoubt, sent, written };
}

describe('the active coordinator', () => {
  // An earlier coordinator may have run the transaction, and a protocol without a log leaves no trace of that.
  it.each([
    ['saga', { outcome: 'aborted', code: 'too-many-orders' }],
    ['none', 'overloaded'],
  ] as const)('promises no effect when it is full only if its log can tell: %s', async (protocol, answer) => {
    const { coordinator } = newCoordinatorForTest({});
    await coordinator.enter(2);
    const [, second] = await Promise.all([
      coordinator.execute(transaction, false),
      coordinator.execute({ ...transaction, gid: 'order-2', protocol }, false),
    ]);
    expect(second).toEqual(answer);
  });

  it('sends an abort to every branch if the log contains only the presumed abort of a branch in doubt', async () => {
    const { coordinator, sent } = newCoordinatorForTest({
      outcomeOf: () => Promise.resolve({ outcome: 'aborted', code: 'coordinator-restarted', presumed: true }),
    });
    await coordinator.enter(2);
    expect(await coordinator.execute(transaction, true)).toEqual({
      outcome: 'aborted',
      code: 'coordinator-restarted',
    });
    expect(sent).toEqual(['abort 0', 'abort 1', 'abort 2']);
  });

  it('does not presume the abort of a transaction that it is about to recover', async () => {
    const open = { transaction, records: [{ kind: 'begin' as const }] };
    let allStreamsOpen: () => void = () => undefined;
    const { coordinator, inDoubt, sent, written } = newCoordinatorForTest(
      { read: () => Promise.resolve(open), readOpen: () => Promise.resolve([open]) },
      new Promise((resolve) => (allStreamsOpen = resolve)),
    );
    const told: string[] = [];
    const entered = coordinator.enter(2);
    const { gid } = transaction;
    await inDoubt.answer({
      gid,
      branch: 0,
      phase: 'prepare',
      from: 'a-copy',
      sendDecision: (phase) => told.push(phase),
    });
    allStreamsOpen();
    await entered;
    expect(await coordinator.execute(transaction, true)).toEqual({ outcome: 'committed' });
    expect(sent).toEqual(['prepare 0', 'prepare 1', 'prepare 2', 'commit 0', 'commit 1', 'commit 2']);
    expect([told, written]).toEqual([[], ['commit', 'end']]);
  });

  it('does not start a transaction that was aborted while it waited for others', async () => {
    const { coordinator, inDoubt, sent } = newCoordinatorForTest({
      outcomeOf: () => Promise.resolve({ outcome: 'aborted', code: 'coordinator-restarted', presumed: true }),
    });
    await coordinator.enter(2);
    const result = coordinator.execute(transaction, false);
    const { gid } = transaction;
    await inDoubt.answer({ gid, branch: 0, phase: 'prepare', from: 'a-copy', sendDecision: () => undefined });
    expect(await result).toEqual({ outcome: 'aborted', code: 'coordinator-restarted' });
    expect(sent).toEqual(['abort 0', 'abort 1', 'abort 2']);
  });
});
