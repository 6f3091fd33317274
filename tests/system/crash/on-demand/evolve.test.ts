import { readdirSync } from 'node:fs';
import { describe, expect, it } from '@jest/globals';
import { dataFolderOf, findStateFolder } from '#launcher/state/state-folder.js';
import { phasesOf } from '#protocols/evolve/phases.js';
import { correctBooks, useEvolvingShop, type EvolvingShop } from '../../e2e/evolving-shop.js';
import { waitUntil } from '../../e2e/wait-until.js';

const phases = phasesOf('live', true);
const beforeSwitch = phases.slice(0, phases.indexOf('switch'));
const fromSwitch = phases.slice(phases.indexOf('switch'));

async function expectWhole(evolving: EvolvingShop, stage: number, side: string): Promise<void> {
  expect(await evolving.shop.status()).toMatchObject({ stage });
  expect(await evolving.writableSides()).toEqual([side]);
  expect(await evolving.leftOvers()).toEqual([]);
  await evolving.customers.untilConfirmed();
}

describe.each(['kill-launcher', 'kill-primary'])('%s before the switch', (action) => {
  const evolving = useEvolvingShop(7);

  it.each(beforeSwitch)('after %s leaves one side writable', async (phase) => {
    const run = await evolving.evolve('--to', '8', '--fault', `evolve.${phase}.after=${action}`);
    expect(await evolving.writableSides()).toHaveLength(1);
    if (action === 'kill-launcher') await evolving.up();
    if (run.state !== 'done') return expectWhole(evolving, 7, 'shop');
    // The primary has restarted before a phase needed it.
    await expectWhole(evolving, 8, 'shop_account');
    expect(await evolving.customers.audit()).toEqual(correctBooks);
    await evolving.remove();
    await evolving.start(7);
  });

  it('starts afresh, and has lost no order', async () => {
    expect(await evolving.evolve('--to', '8')).toMatchObject({ state: 'done' });
    await expectWhole(evolving, 8, 'shop_account');
    expect(await evolving.customers.audit()).toEqual(correctBooks);
  });
});

describe.each(
  ['kill-launcher', 'kill-primary'].flatMap((action) => fromSwitch.map((phase) => [action, phase])),
)('%s after %s', (action, phase) => {
  const evolving = useEvolvingShop(7);

  it('is completed by the same command', async () => {
    const run = await evolving.evolve('--to', '8', '--fault', `evolve.${phase}.after=${action}`);
    // The run's error is part of the comparison, so that a failure shows why the run ended before the switch.
    expect([await evolving.writableSides(), run.error]).toEqual([['shop_account'], run.error]);
    expect(await evolving.evolve('--to', '8')).toMatchObject({ state: 'done', stage: 8 });
    await expectWhole(evolving, 8, 'shop_account');
    expect(await evolving.customers.audit()).toEqual(correctBooks);
  });
});

describe('other steps', () => {
  const evolving = useEvolvingShop(4);

  it('undoes the step at Ctrl-C, and cancels the clones of its replicas', async () => {
    const backends = (condition: string) =>
      evolving.sql('postgres', `SELECT pid FROM pg_stat_activity WHERE ${condition}`);
    const countClones = async () => (await backends(`application_name = 'clone'`)).length;
    // A clone begins with a checkpoint, so a paused checkpointer keeps both clones running until after the undo.
    const [checkpointer] = await backends(`backend_type = 'checkpointer'`);
    process.kill(Number(checkpointer.pid), 'SIGSTOP');
    try {
      const run = evolving.evolve('--to', '5');
      await waitUntil('both clones', 120_000, async () => (await countClones()) === 2 || undefined);
      evolving.command.kill('SIGINT');
      expect(await run).toMatchObject({ exitCode: 1, state: 'failed', error: 'Cancelled.' });
    } finally {
      process.kill(Number(checkpointer.pid), 'SIGCONT');
    }
    await waitUntil('the end of the clones', 120_000, async () => (await countClones()) === 0 || undefined);
    // If a replica's folder remained, the next `evolve` would start that replica without its replication slot.
    const folders = readdirSync(dataFolderOf(findStateFolder(evolving.shop.stateFolder)!));
    expect(folders.filter((name) => name.startsWith('postgres-'))).toEqual(['postgres-1']);
    await expectWhole(evolving, 4, 'shop');
  });

  it.each([
    [5, 'start.after=kill-launcher', 'shop'],
    [6, 'switch.after=kill-launcher', 'shop'],
    [7, 'pause.after=kill-primary', 'shop'],
    [8, 'open.before=kill-launcher', 'shop_account'],
    [9, 'pause.after=kill-launcher', 'shop_account'],
    [10, 'fence.after=kill-primary', 'account'],
  ])('reaches stage %i after %s', async (stage, fault, side) => {
    await evolving.evolve('--to', String(stage), '--fault', `evolve.${fault}`);
    expect(await evolving.writableSides()).toHaveLength(1);
    expect(await evolving.evolve('--to', String(stage))).toMatchObject({ state: 'done', stage });
    await expectWhole(evolving, stage, side);
  });

  it('has lost no order', async () => {
    expect(await evolving.customers.audit()).toEqual(correctBooks);
  });
});

describe('a copy that differs', () => {
  const evolving = useEvolvingShop(7);

  it('stops the step before the switch', async () => {
    const run = evolving.evolve('--to', '8');
    const damage = `WITH allowed AS (SELECT set_config('tristate.passes_fence', 'on', true))
      UPDATE account.accounts SET balance_minor = 1 FROM allowed
      WHERE owner = 'bob' AND EXISTS (SELECT FROM pg_subscription) RETURNING id`;
    await waitUntil(
      'the copy',
      240_000,
      async () => (await evolving.sql('shop_account', damage).catch(() => []))[0],
    );
    expect((await run).error).toContain('account.accounts has other values in shop_account than in shop');
    await expectWhole(evolving, 7, 'shop');
    expect(await evolving.customers.audit()).toEqual(correctBooks);
  });
});
