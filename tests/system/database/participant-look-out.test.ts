import { randomUUID } from 'node:crypto';
import { afterAll, beforeAll, beforeEach, describe, expect, it, jest } from '@jest/globals';
import {
  BranchReply_Result as Result,
  type BranchReply,
} from '#generated/tristate/participant/v1/participant.js';
import type { Branch } from '#transactions/branches/branch.js';
import type { Participant } from '#transactions/participant/participant.js';
import { PreparedTransactions } from '#transactions/participant/prepared-transactions.js';
import { ThreePhaseBranches } from '#transactions/participant/three-phase-branches.js';
import type { Database } from '#database/postgres/database.js';
import { debitAccount } from '#services/account/adapters/debit-account.js';
import { waitUntil } from '../e2e/wait-until.js';
import { balanceOf, debit, heldOf, newAccount } from '../integration/branch-fixtures.js';
import { ask, newBareParticipantForTest } from '../integration/participant-for-test.js';
import { newPostgresForTest, type PostgresForTest } from '../integration/postgres-for-test.js';

/** Real servers are slow on a busy machine. */
jest.setTimeout(60_000);
const deadlineMs = 30_000;

/** Branches without a decision, on the database of the account service. */
describe('a participant in doubt', () => {
  let postgres: PostgresForTest;
  let database: Database;
  let participant: Participant;
  let told: BranchReply[];
  let account: string;
  let gid: string;
  let action: Branch;

  beforeAll(async () => {
    postgres = newPostgresForTest();
    database = await postgres.open('account', ['account']);
    participant = newCopy();
    await participant.start((reply) => told.push(reply));
  });
  afterAll(async () => {
    await participant.stop();
    await postgres.remove();
  });
  beforeEach(async () => {
    told = [];
    account = await newAccount(database, 1_000);
    gid = randomUUID();
    action = debit(account, 300);
  });

  const newCopy = (): Participant => {
    const copy = newBareParticipantForTest(database);
    copy.register(debitAccount);
    return copy;
  };
  const tell = (phase: Parameters<typeof ask>[1]['phase'], attempt = 1): Promise<string> =>
    ask(participant, { gid, action, phase, attempt });
  const hears = (result: Result, code: string): Promise<BranchReply> =>
    waitUntil(`${Result[result]} is told`, deadlineMs, () =>
      told.find((reply) => reply.gid === gid && reply.result === result && reply.code === code),
    );
  let doctored = 0;
  const doctor = (text: string): Promise<unknown> =>
    database.run({ name: `doctor-${++doctored}`, text }, [gid]);
  const decideAlone = (): Promise<string | undefined> =>
    new ThreePhaseBranches(database, new PreparedTransactions(database)).decideAlone(
      { gid, branch: 0 },
      debitAccount,
    );

  it('asks about reserved money, and releases it after an abort', async () => {
    expect(await tell('try')).toBe('done');
    await doctor(`UPDATE account.holds SET at = at - interval '3 s' WHERE gid = $1`);
    await hears(Result.IN_DOUBT, '');
    expect(await heldOf(database, account)).toBe(300);
    // A coordinator without the transaction does not know the action either.
    expect(await ask(participant, { gid, action: undefined, phase: 'cancel' })).toBe('done');
    expect(await heldOf(database, account)).toBe(0);
    expect(await tell('try')).toBe('cancelled');
  });

  it('asks about a prepared branch of two-phase commit, and does not decide by itself', async () => {
    expect(await tell('prepare')).toBe('done');
    await hears(Result.IN_DOUBT, '');
    expect(await tell('prepare', 2)).toBe('done');
    expect(await ask(participant, { gid, action: undefined, phase: 'commit' })).toBe('done');
    expect(await balanceOf(database, account)).toBe(700);
  });

  it.each(['before', 'after'])(
    'completes an abort of 3PC that was interrupted %s its rollback',
    async (when) => {
      if (when === 'before') expect(await tell('can-commit')).toBe('done');
      await doctor(`INSERT INTO account.three_phase (gid, branch, state) VALUES ($1, 0, 'aborted')`);
      expect(await tell('pre-commit')).toBe('aborted-alone');
      expect(await debitAccount.find(database, { gid, branch: 0 })).toEqual({ state: 'cancelled' });
    },
  );

  it('aborts a branch of three-phase commit after a timeout, rejects late messages, and repairs it', async () => {
    expect(await tell('can-commit')).toBe('done');
    await hears(Result.DECIDED_ALONE, 'aborted');
    expect(await tell('can-commit', 2)).toBe('aborted-alone');
    expect(await tell('pre-commit')).toBe('aborted-alone');
    expect(await tell('do-commit')).toBe('aborted-alone');
    expect(await tell('abort')).toBe('done');
    expect(await balanceOf(database, account)).toBe(1_000);
    expect(await tell('redo')).toBe('done');
    expect(await tell('redo')).toBe('done');
    expect(await tell('do-commit')).toBe('done');
    expect(await balanceOf(database, account)).toBe(700);
  });

  it('repairs a branch that has left no trace, with one debit however often the message arrives', async () => {
    expect(await tell('redo')).toBe('done');
    expect(await tell('redo')).toBe('done');
    expect(await balanceOf(database, account)).toBe(700);
  });

  it('rejects a repair that is impossible, or not needed', async () => {
    expect(await tell('can-commit')).toBe('done');
    expect(await decideAlone()).toBe('aborted');
    const other = { gid: randomUUID(), action: debit(account, 800) };
    expect(await ask(participant, { ...other, phase: 'apply' })).toBe('done');
    expect(await tell('redo')).toBe('insufficient-funds');
    expect(await ask(participant, { ...other, phase: 'cancel' })).toBe('done');
    expect(await ask(participant, { ...other, phase: 'redo' })).toBe('contradiction');
    expect(await tell('redo')).toBe('done');
    expect(await balanceOf(database, account)).toBe(700);
  });

  it('commits a branch of three-phase commit after a timeout if all have voted yes', async () => {
    expect(await tell('can-commit')).toBe('done');
    expect(await tell('pre-commit')).toBe('done');
    await hears(Result.DECIDED_ALONE, 'committed');
    expect(await tell('do-commit')).toBe('done');
    expect(await tell('abort')).toBe('committed-alone');
    expect(await balanceOf(database, account)).toBe(700);
  });

  it('completes a decision by timeout after a crash of another instance', async () => {
    expect(await tell('can-commit')).toBe('done');
    await doctor(`INSERT INTO account.three_phase (gid, branch, state) VALUES ($1, 0, 'aborted')`);
    await hears(Result.DECIDED_ALONE, 'aborted');
    expect(await tell('do-commit')).toBe('aborted-alone');
    gid = randomUUID();
    expect(await tell('can-commit')).toBe('done');
    await doctor(`INSERT INTO account.three_phase (gid, branch, state) VALUES ($1, 0, 'committed')`);
    await hears(Result.DECIDED_ALONE, 'committed');
    expect(await balanceOf(database, account)).toBe(700);
  });

  it('repairs a branch if another instance crashed between its rollback and the fence', async () => {
    expect(await tell('can-commit')).toBe('done');
    await database.command('rollback-prepared', `ROLLBACK PREPARED '${gid}/0/3pc'`);
    await doctor(`INSERT INTO account.three_phase (gid, branch, state) VALUES ($1, 0, 'aborted')`);
    expect(await tell('redo')).toBe('done');
    expect(await balanceOf(database, account)).toBe(700);
  });

  it('either accepts pre-commit or aborts, if two instances act at the same time', async () => {
    const other = newCopy();
    for (let round = 0; round < 20; round += 1) {
      [gid, account] = [randomUUID(), await newAccount(database, 1_000)];
      action = debit(account, 300);
      expect(await tell('can-commit')).toBe('done');
      const [answer, decision] = await Promise.all([
        ask(other, { gid, action, phase: 'pre-commit' }),
        decideAlone(),
      ]);
      // The checking instance may find the pre-commit of the other one, and then commits.
      // The other instance may find the marker of the abort, and then completes the abort itself.
      const outcome = `${answer} ${decision ?? 'undecided'}`;
      expect(outcome).toMatch(/^(done (committed|undecided)|aborted-alone (aborted|undecided))$/);
      expect(await tell('do-commit')).toBe(answer);
      expect(await balanceOf(database, account)).toBe(answer === 'done' ? 700 : 1_000);
    }
  });

  it('decides once if all instances time out together', async () => {
    expect(await tell('can-commit')).toBe('done');
    const decisions = await Promise.all([decideAlone(), decideAlone(), decideAlone()]);
    expect(decisions.filter((decision) => decision !== undefined)).toEqual(['aborted']);
    expect(await tell('do-commit')).toBe('aborted-alone');
  });

  it('learns the term of a new coordinator from another instance', async () => {
    expect(await ask(newCopy(), { gid, action, phase: 'try', term: 7 })).toBe('done');
    await waitUntil('the old term is rejected', deadlineMs, async () =>
      (await ask(participant, { gid, action, phase: 'try', term: 6 })) === 'old-term' ? true : undefined,
    );
  });
});
