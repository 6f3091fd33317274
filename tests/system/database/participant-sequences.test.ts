import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import type { Database } from '#database/postgres/database.js';
import { PreparedTransactions } from '#transactions/participant/prepared-transactions.js';
import { ThreePhaseBranches } from '#transactions/participant/three-phase-branches.js';
import { confirmOrder } from '#services/order/adapters/confirm-order.js';
import { PostgresOrders } from '#services/order/adapters/orders.js';
import { sampleOf } from '../../support/run/runs-all.js';
import { gidOf } from '../simulation/shop/orders-to-place.js';
import { FencedBranch, ThreePhaseBranch, type ExpectedBranch, type Step } from './branch-expectations.js';
import { onPlainHandler, onPostgres, onSimulatedTables, type BranchUnderTest } from './branch-backends.js';
import { ask } from '../integration/participant-for-test.js';
import { newPostgresForTest, type PostgresForTest } from '../integration/postgres-for-test.js';

/** Real servers are slow on a busy machine. */
jest.setTimeout(60_000);

/**
 * The contract of a branch: it gives the expected responses to every sequence of messages, and has the expected effects.
 * The tables of the simulation pass the same tests as PostgreSQL, so that they cannot be kinder.
 */

interface Protocol {
  readonly steps: readonly Step[];
  readonly length: number;
  readonly expected: new (refusal: string | undefined, isOrder: boolean) => ExpectedBranch;
}

const first = (...phases: Step['phase'][]): Step[] => phases.map((phase) => ({ phase, attempt: 1 }));

const protocols: Readonly<Record<string, Protocol>> = {
  saga: { steps: first('apply', 'cancel'), length: 4, expected: FencedBranch },
  tcc: { steps: first('try', 'confirm', 'cancel'), length: 4, expected: FencedBranch },
  '2pc': {
    steps: [...first('prepare', 'commit', 'abort'), { phase: 'prepare', attempt: 2 }],
    length: 3,
    expected: FencedBranch,
  },
  '3pc': {
    steps: [
      ...first('pre-commit', 'do-commit', 'abort', 'silence'),
      { phase: 'can-commit', attempt: 1 },
      { phase: 'can-commit', attempt: 2 },
    ],
    length: 3,
    expected: ThreePhaseBranch,
  },
};

function sequencesOf(steps: readonly Step[], length: number): Step[][] {
  if (length === 0) return [[]];
  const shorter = sequencesOf(steps, length - 1);
  const longest = shorter.filter((sequence) => sequence.length === length - 1);
  return [...shorter, ...longest.flatMap((sequence) => steps.map((step) => [...sequence, step]))];
}

/** Maximum of concurrent sequences, since each one may leave a prepared transaction until its end. */
const batch = 32;

const allCases = [
  { action: 'debitAccount', refusal: undefined },
  { action: 'debitAccount', refusal: 'insufficient-funds' },
  { action: 'reserveStock', refusal: undefined },
  { action: 'reserveStock', refusal: 'out-of-stock' },
  { action: 'confirmOrder', refusal: undefined },
] as const;

let postgres: PostgresForTest;
let server: Database;
let lastOrder = 0;

beforeAll(async () => {
  postgres = newPostgresForTest();
  server = await postgres.open('shop', ['account', 'inventory', 'orders']);
});
afterAll(() => postgres.remove());

async function play({ database, participant, gid, action }: BranchUnderTest, sequence: readonly Step[]) {
  const alone = new ThreePhaseBranches(database, new PreparedTransactions(database));
  const answers = [];
  for (const { phase, attempt } of sequence) {
    if (phase !== 'silence') answers.push(await ask(participant, { gid, action, phase, attempt }));
    else
      answers.push(
        (await alone.decideAlone({ gid, branch: 0 }, participant.handler(action.action))) ?? 'silent',
      );
  }
  return answers;
}

describe.each([
  ['PostgreSQL', onPostgres(() => server), allCases],
  ['the simulated tables', onSimulatedTables, allCases],
  ['business SQL', onPlainHandler(() => server), allCases.filter(({ action }) => action === 'debitAccount')],
])('a participant’s branch on %s', (_, withBranch, cases) => {
  const everyCase = Object.keys(protocols).flatMap((protocol) => cases.map((one) => ({ protocol, ...one })));
  it.each(everyCase)(
    'of $protocol: $action, where it refuses with $refusal',
    async ({ protocol, action, refusal }) => {
      const { steps, length, expected: Expected } = protocols[protocol] as Protocol;
      const all = sequencesOf(steps, length);
      const longest = all.filter((sequence) => sequence.length === length);
      // 5 is coprime to each number of steps, so that the sample has every step in every place.
      const sequences = [...all.filter((sequence) => sequence.length < length), ...sampleOf(longest, 5)];
      const run = (sequence: readonly Step[]) =>
        withBranch(action, refusal !== undefined, async (branch) => {
          const expected = new Expected(refusal, action === 'confirmOrder');
          const answers = await play(branch, sequence);
          const right = sequence.map((step) => expected.answer(step));
          const [effects, reserved] = [await branch.effects(), await branch.reserved()];
          // A remaining prepared transaction would hold its locks.
          await play(branch, first('abort', 'commit', 'do-commit'));
          expect({ sequence, answers, effects, reserved }).toEqual({
            sequence,
            answers: right,
            effects: expected.effects,
            reserved: expected.reserved,
          });
        });
      for (let done = 0; done < sequences.length; done += batch)
        await Promise.all(sequences.slice(done, done + batch).map(run));
    },
  );

  it.each(cases)('is redone once after an abort alone: $action, refusal $refusal', ({ action, refusal }) =>
    withBranch(action, refusal !== undefined, async (branch) => {
      await branch.markAborted();
      expect(await play(branch, first('redo', 'redo'))).toEqual([refusal ?? 'done', refusal ?? 'done']);
      expect(await branch.effects()).toBe(refusal === undefined ? 1 : 0);
    }),
  );

  it.each(cases)(
    'is undone for good after any history: $action, refusal $refusal',
    async ({ action, refusal }) => {
      const histories = [
        first(),
        first('apply'),
        first('apply', 'cancel'),
        first('try'),
        first('try', 'confirm'),
        first('prepare', 'commit'),
        first('can-commit', 'do-commit'),
        first('can-commit', 'silence'),
        first('can-commit', 'silence', 'redo'),
      ];
      for (const history of histories) {
        await withBranch(action, refusal !== undefined, async (branch) => {
          await play(branch, history);
          expect(await play(branch, first('undo', 'undo'))).toEqual(['done', 'done']);
          const late = await play(branch, first('redo', 'apply', 'try', 'confirm', 'prepare', 'do-commit'));
          expect(late.filter((answer) => answer === 'done' || answer === 'silent')).toEqual([]);
          expect([history, await branch.effects(), await branch.reserved()]).toEqual([history, 0, 0]);
        });
      }
    },
  );

  it.each([
    ['too-many-orders', 'added'],
    ['out-of-stock', 'duplicate'],
  ])('of an order that is rejected with %s: the next one under its key is %s', (code, added) =>
    withBranch('confirmOrder', false, async ({ database, gid }) => {
      const orders = new PostgresOrders(database);
      const next = {
        ...(await orders.byId(gid))!,
        id: gidOf(++lastOrder),
        idempotencyKey: gid,
        requestHash: '',
      };
      expect(await orders.add(next)).toBe('duplicate');
      await orders.rejectUnpriced(gid, 'unknown-sku');
      await confirmOrder.forbid(database, { gid, branch: 0, code });
      expect(await orders.byId(gid)).toMatchObject({ status: 'REJECTED', code });
      expect(await orders.add(next)).toBe(added);
    }),
  );
});
