import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { v7 as uuidv7 } from 'uuid';
import { z } from 'zod';
import { Problem } from '#contract/errors/problem.js';
import { branchOf } from '#transactions/branches/branch.js';
import { defineHandler, refuse } from '#transactions/participant/define-handler.js';
import { systemClock } from '#transactions/runtime/clock.js';
import { ask, newBareParticipantForTest } from '../integration/participant-for-test.js';
import { withdraw } from '../integration/plain-handlers.js';
import { newMetricsForTest, newPostgresForTest } from '../integration/postgres-for-test.js';
import { CoordinatedShopForTest } from './coordinated-shop-for-test.js';

const postgres = newPostgresForTest();
const services = new CoordinatedShopForTest(postgres, []);
let shop;

beforeAll(async () => {
  shop = await services.start();
  await query(
    'CREATE TABLE account.notes (gid uuid, kind text, transaction xid8 DEFAULT pg_current_xact_id())',
  );
});
afterAll(async () => {
  await services.stop();
  await postgres.remove();
});

const query = (text, values = []) => shop.account.run({ name: '', text }, values);
const action = { ...withdraw.action, name: 'note', payload: z.string() };

/** Each step writes a note, and then does what its payload says. The participant's clock moves by `stepMs` in each step. */
async function newParticipant({ stepMs = 0, runsAlone = false, onDivided = () => undefined } = {}) {
  let nowMs = 0;
  const apply = async (sql, kind, { gid }) => {
    nowMs += stepMs;
    const run = (text, values = []) => sql.run({ name: '', text }, values);
    await run('INSERT INTO account.notes VALUES ($1, $2)', [gid, kind]);
    if (kind === 'refuse') return refuse('no');
    if (kind === 'abandon') {
      const chain = run('SELECT 1').then(() =>
        run('INSERT INTO account.notes VALUES ($1, $2)', [gid, 'late']),
      );
      return Promise.all([chain, Promise.reject(new Error('bad'))]).catch(() => refuse('abandoned'));
    }
    if (kind === 'throw') throw new Problem('conflict');
    if (kind === 'catch') return run('SELECT 1 / 0').catch(() => refuse('caught'));
    if (kind === 'swallow') return run('SELECT 1 / 0').catch(() => undefined);
    if (kind === 'lock') return run('SELECT pg_advisory_xact_lock(7)').catch(() => refuse('locked'));
    return undefined;
  };
  const compensate = (sql, _kind, { gid }) =>
    sql.run({ name: '', text: 'DELETE FROM account.notes WHERE gid = $1' }, [gid]);
  const participant = newBareParticipantForTest(shop.account, {
    clock: { ...systemClock, nowMs: () => nowMs },
    metrics: Object.assign(newMetricsForTest(), { setsDivided: { inc: onDivided } }),
  });
  participant.register(defineHandler({ action, schema: 'account', apply, compensate, runsAlone }));
  const term = shop.coordinator.termNumber ?? 0;
  const send = async (kinds, phase = 'apply', gids = kinds.map(() => uuidv7())) => {
    const answers = await Promise.all(
      kinds.map((kind, at) =>
        ask(participant, { gid: gids[at], action: branchOf(action, kind), phase, term }),
      ),
    );
    const notes = await query('SELECT * FROM account.notes WHERE gid = ANY ($1) ORDER BY gid', [gids]);
    const transactions = new Set(notes.map(({ transaction }) => transaction)).size;
    return { gids, answers, notes: notes.map(({ kind }) => kind), transactions };
  };
  // The participant learns how long a step takes.
  for (const phase of ['apply', 'try'])
    for (let count = 0; count < 15; count += 1) await send(['work'], phase);
  return send;
}

const three = ['work', 'work', 'work'];

it('runs quick steps in one transaction, and rolls back only the steps that refuse', async () => {
  const send = await newParticipant();
  const kinds = ['work', 'refuse', 'work', 'catch', 'work'];
  const first = await send(kinds);
  expect(first).toMatchObject({
    answers: ['done', 'no', 'done', 'caught', 'done'],
    notes: three,
    transactions: 1,
  });
  expect(await send(kinds, 'apply', first.gids)).toEqual(first);
  expect(await send(kinds, 'cancel', first.gids)).toMatchObject({
    answers: kinds.map(() => 'done'),
    notes: [],
  });
});

it.each([
  [{}, 'apply'],
  [{}, 'try'],
  [{ runsAlone: true }, 'apply'],
])('commits no statement that a step sends after its refusal, with %j in %s', async (options, phase) => {
  const send = await newParticipant(options);
  expect(await send(['work', 'abandon', 'work'], phase)).toMatchObject({
    answers: ['done', 'abandoned', 'done'],
    notes: ['work', 'work'],
  });
});

it('confirms the tries of a batch', async () => {
  const send = await newParticipant();
  const tried = await send(three, 'try');
  expect(tried).toMatchObject({ answers: ['done', 'done', 'done'], notes: three, transactions: 1 });
  expect(await send(three, 'confirm', tried.gids)).toEqual(tried);
});

it.each([
  ['throw', ['work', 'throw', 'work'], ['done', 'silent', 'done']],
  ['ignore an SQL error', ['work', 'swallow', 'work'], ['done', 'silent', 'done']],
  ['ignore an SQL error at the end of a batch', ['work', 'work', 'swallow'], ['done', 'done', 'silent']],
])('leaves only those steps unanswered that %s, and then runs steps alone', async (_, kinds, answers) => {
  const send = await newParticipant();
  expect(await send(kinds)).toMatchObject({ answers, notes: ['work', 'work'] });
  expect(await send(three)).toMatchObject({ transactions: 3 });
});

it('gives a step its usual wait for a lock, also if it catches the timeout of its batch', async () => {
  const divided = Promise.withResolvers();
  const send = await newParticipant({ onDivided: divided.resolve });
  const { sent } = await shop.account.transaction(async (sql) => {
    await sql.run({ name: '', text: 'SELECT pg_advisory_xact_lock(7)' }, []);
    const sent = send(['work', 'lock']);
    await Promise.race([divided.promise, sent]);
    return { sent };
  });
  expect(await sent).toMatchObject({ answers: ['done', 'done'], notes: ['work', 'lock'] });
});

it.each([{ stepMs: 30 }, { runsAlone: true }])(
  'gives each step its own transaction with %j',
  async (options) => {
    const send = await newParticipant(options);
    expect(await send(three)).toMatchObject({ notes: three, transactions: 3 });
  },
);
