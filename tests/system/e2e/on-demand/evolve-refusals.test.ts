/** Each refusal of `evolve` suggests a command. These tests provoke the refusals, and run the suggested commands. */
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, mkdirSync, rmSync, statfsSync, symlinkSync, truncateSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { shellWord } from '#bootstrap/shared/shell-word.mjs';
import { bypassWriteBlock } from '#database/evolve/write-block.js';
import { readEvolveRecord, updateEvolveRecord } from '#launcher/evolve/evolve-record.js';
import { writeRunRecord } from '#launcher/state/run-record.js';
import { findShopUser } from '#launcher/state/shop-lock.js';
import { openStateFolder, recordDataFolder } from '#launcher/state/state-folder.js';
import { HostilePostgres } from '../../integration/hostile-postgres.js';
import { repository } from '../shop.js';
import { waitUntil } from '../wait-until.js';
import {
  databaseNames,
  fails,
  folder,
  followRefusal,
  notesIn,
  notesProgram,
  oneReplica,
  sellingShop,
  stateFolder,
  succeeds,
  untilLauncherEnds,
} from './evolve-folder.js';

/** Makes a database look as large as the free disk space, with a sparse file, which occupies no space. */
async function inflate(database: string): Promise<string> {
  const text = `SELECT current_setting('data_directory') || '/base/' || oid AS path FROM pg_database WHERE datname = '${database}'`;
  const [{ path }] = await folder.sql('postgres', text);
  const { bavail, bsize } = statfsSync(path);
  writeFileSync(join(path, 'padding'), '');
  truncateSync(join(path, 'padding'), bavail * bsize);
  return join(path, 'padding');
}

it('leads out of the refusals that concern the databases', async () => {
  const customer = await sellingShop(7, `${oneReplica} ${notesIn('notes')}`);
  const plan = 'evolve --to 8 --dry-run';
  await folder.sql('postgres', 'CREATE DATABASE shop_account');
  await followRefusal(plan, 'databases that Tristate has not created: shop_account');
  expect(await databaseNames()).toEqual(['notes', 'shop', 'shop_account_aside_1']);
  await folder.sql('postgres', `BEGIN; SELECT txid_current(); PREPARE TRANSACTION 'it''s $open'`);
  await followRefusal(plan, 'would have to wait for these open transactions');
  await folder.sql('shop', 'ALTER TABLE account.accounts ALTER owner TYPE varchar(99), DROP created_at');
  await followRefusal(plan, "needs the shop's columns as they were");
  await folder.sql('shop', 'CREATE TABLE notes AS SELECT 1');
  await followRefusal('evolve --to 8 --set postgres.layout=separate', 'cannot move notes to another cluster');

  await followRefusal('evolve --to 7', 'evolves only to later stages');
  expect(folder.stage).toBe(7);
  await followRefusal('evolve --delete-old', 'Stage 7 has these databases open');
  expect(folder.stage).toBe(8);
  await folder.up(7, oneReplica);
  await followRefusal(plan, 'This stage shows old data');
  await folder.withSession('shop', async (session) => {
    await session.query(`SET application_name = 'psql'`);
    await followRefusal('evolve --delete-old --discard-own-objects', '(psql, user postgres) in shop');
  });
  const stray = `INSERT INTO account.accounts VALUES (gen_random_uuid(), 'stray', '', 1, 1)`;
  await folder.sql('shop', `${bypassWriteBlock}; ${stray}`);
  await followRefusal('evolve --delete-old', 'no other database has these rows');
  expect(await folder.tristate('evolve --delete-old')).toEqual(succeeds('There are no old databases.'));
  expect(await folder.sql('shop_aside_1', `SELECT FROM account.accounts WHERE owner = 'stray'`)).toHaveLength(
    1,
  );
  await customer.requireCorrectBooks();
});

it('leads out of the refusals of a small shop, and of `--set-aside`', async () => {
  await followRefusal('evolve --to 3', 'Start a shop to migrate', `--port ${folder.shop.port} --no-console`);
  await folder.up(2, '--set frontDoor.enabled=true');
  await followRefusal('evolve --to 3', 'parts that stage 3 lacks');
  // Simulate a shop that is still starting, by changing the phase in the launcher's run record. A real start might
  // finish before the `evolve` command arrives.
  writeRunRecord(stateFolder(), { ...folder.run!, phase: 'starting' });
  await followRefusal('evolve --to 3', 'It evolves only when it is ready');
  await followRefusal('evolve --set-aside shop', 'stage 2 needs shop');
  await folder.sql('postgres', 'CREATE DATABASE spare');
  await folder.sql('spare', `BEGIN; PREPARE TRANSACTION 'forgotten'`);
  await followRefusal('evolve --set-aside spare', "the prepared transaction 'forgotten'");
  expect(await followRefusal('evolve --set-aside spare,shpo', 'has the name shpo')).toEqual(
    succeeds('spare is now spare_aside_1'),
  );
});

it('leads out of the refusals that concern the shop', async () => {
  await folder.up(2);
  await folder.tristate('down');
  await followRefusal('evolve --to 3', 'Nothing is running');
  const neighbour = createServer().listen(folder.shop.port + 1, '127.0.0.1');
  // Ignore a failure to listen: the test only needs the port to be in use, by whichever program.
  await once(neighbour, 'listening').catch(() => undefined);
  await followRefusal('evolve --to 3', 'which is in use').finally(() => neighbour.close());
  await followRefusal('evolve --to 3 --method unfenced', 'loses orders');
  expect(folder.stage).toBe(3);

  await folder.up(5, `${oneReplica} --network-faults`);
  await followRefusal('evolve --to 6', 'A shop with --network-faults cannot evolve');
  const state = stateFolder();
  const lab = folder.tristate('lab consistency --level strong --duration 600');
  await waitUntil('the lab', 120_000, () => findShopUser(state));
  await followRefusal('evolve --to 6', 'runs on this shop (process');
  await lab;

  // The step to stage 8 cannot end while a replica is paused, so the run lasts until it is cancelled.
  await folder.sql('postgres', 'SELECT pg_wal_replay_pause()', 'postgres-2');
  const running = folder.tristate('evolve --to 8');
  await waitUntil('the run', 120_000, () => readEvolveRecord(state).run);
  await followRefusal('evolve --to 8', 'Another `evolve`');
  expect((await running).text).toContain('Cancelling');
  expect(await folder.tristate('evolve --to 8 --dry-run')).toEqual(succeeds());
});

it('leads back to the running stage after `down` during a run', async () => {
  const customer = await sellingShop(7, oneReplica);
  // The step to stage 8 cannot end while the replica is paused, so the run lasts until the shop stops.
  await folder.sql('postgres', 'SELECT pg_wal_replay_pause()', 'postgres-2');
  const restart = followRefusal('evolve --to 8', 'The shop was stopped');
  await waitUntil('the run', 120_000, () => readEvolveRecord(stateFolder()).run);
  expect(await folder.tristate('down')).toEqual(succeeds());
  await restart;
  expect(folder.stage).toBe(7);
  expect(await folder.tristate('evolve --to 8')).toEqual(succeeds());
  await customer.requireCorrectBooks();
});

it('leads out of the refusals after an interrupted run', async () => {
  const program = join(openStateFolder(folder.shop.stateFolder).path, 'notes.js');
  symlinkSync(join(repository, notesProgram), program);
  const customer = await sellingShop(4, notesIn('notes', program));
  const interrupt = async (to: number) => {
    await folder.tristate(`evolve --to ${to} ${oneReplica} --fault evolve.prepare.before=kill-launcher`);
    await untilLauncherEnds();
    return readEvolveRecord(stateFolder()).run;
  };
  const run = await interrupt(5);
  await followRefusal('evolve --to 3', 'was interrupted at stage 4');
  await interrupt(5);
  await followRefusal(`up --external --port ${folder.shop.port}`, 'was interrupted in this state folder');
  // Simulate a failed clean-up: the `evolve` run is still listed in `evolve.json`, although the launcher is running.
  updateEvolveRecord(stateFolder(), { run });
  await followRefusal('evolve --delete-old', 'could not clean up');
  expect(await folder.tristate('evolve --delete-old')).toEqual(succeeds());
  await interrupt(5);
  rmSync(program);
  await followRefusal('evolve --to 5', 'stage 4 cannot start with these values');
  await followRefusal(
    `evolve --to 5 ${oneReplica} --fault evolve.prepare.before=kill-launcher`,
    'The launcher has ended',
  );
  expect(folder.stage).toBe(5);

  // The launcher continues the `evolve` run after the command is killed. The run cannot finish while WAL replay on the
  // replica is paused.
  await folder.sql('postgres', 'SELECT pg_wal_replay_pause()', 'postgres-2');
  await folder.tristate(
    'evolve --to 8',
    (text) => text.includes('Stage 5 → 6') && folder.command.kill('SIGKILL'),
  );
  const refusal = await folder.tristate('evolve --delete-old');
  expect(refusal).toEqual(fails('To follow it to its end'));
  await folder.sql('postgres', 'SELECT pg_wal_replay_resume()', 'postgres-2');
  expect(await folder.paste(/npx tristate .*/.exec(refusal.text)![0])).toEqual(
    succeeds('from stage 5 to stage 8'),
  );
  const padding = await inflate('shop_account');
  expect(await followRefusal('evolve --to 10', 'of disk space')).toEqual(succeeds('Deleted shop.'));
  rmSync(padding);
  await customer.requireCorrectBooks();
});

it('leads out of a full disk and of prepared transactions of stage 10, and waits for a deletion', async () => {
  await sellingShop(7, oneReplica);
  const plan = 'evolve --to 10 --dry-run';
  const padding = await inflate('shop');
  await followRefusal(plan, 'To see how much is free');
  rmSync(padding);
  expect(await folder.tristate('evolve --to 8')).toEqual(succeeds());

  // Two deletions start at once. The table lock blocks the first deletion until the second deletion waits for the first.
  let deletions: Promise<unknown>[] = [];
  await folder.withSession('shop', async (session) => {
    await session.query('BEGIN; LOCK account.accounts');
    let isWaiting: true | undefined;
    const onText = (text: string) => text.includes('Waiting for its end') && (isWaiting = true);
    deletions = [1, 2].map(() => folder.tristate('evolve --delete-old', onText));
    await waitUntil('a waiting command', 120_000, () => isWaiting);
  });
  expect(await Promise.all(deletions)).toEqual(
    expect.arrayContaining([succeeds('Deleted shop'), succeeds('There are no old databases')]),
  );

  const moved = await inflate('shop_account');
  await followRefusal(plan, 'only as far as the space allows');
  expect(folder.stage).toBe(9);
  rmSync(moved);

  await folder.up(10, oneReplica);
  await folder.up(9, oneReplica);
  await folder.sql('account', `BEGIN; PREPARE TRANSACTION 'of the user'`);
  await followRefusal(plan, 'To roll them back');
  await folder.sql('account', `BEGIN; SET LOCAL ROLE account; PREPARE TRANSACTION '${randomUUID()}/0'`);
  await followRefusal(plan, 'Open their stage');
  const hasNone = async () =>
    (await folder.sql('account', 'TABLE pg_prepared_xacts')).length === 0 || undefined;
  await waitUntil('the abort by the coordinator', 120_000, hasNone);
});

it('leads out of the refusals that concern foreign servers and folders', async () => {
  const server = await HostilePostgres.start(['shop']);
  try {
    folder.environment = server.environment;
    expect(await folder.up(2, server.upOptions.map(shellWord).join(' '))).toEqual(succeeds());
    expect(await folder.tristate('evolve --set-aside shop')).toEqual(fails('with --external cannot evolve'));
    await followRefusal('evolve --to 3', 'with --external cannot evolve');
    expect(await folder.tristate('evolve --to 3 --dry-run')).toEqual(succeeds());
  } finally {
    await server.remove();
  }
  await folder.tristate('down --delete-data');
  const state = openStateFolder(folder.shop.stateFolder);
  const foreign = join(state.path, 'production');
  mkdirSync(foreign);
  recordDataFolder(state, foreign);
  await followRefusal('down --delete-data', 'Tristate has not created it for this shop');
  expect(existsSync(`${foreign}.kept-${state.id}`)).toBe(true);
});
