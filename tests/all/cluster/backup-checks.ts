import assert from 'node:assert/strict';
import { mkdirSync, rmSync } from 'node:fs';
import path from 'node:path';
import type { TestCustomer } from '../../support/customer/test-customer.js';
import { interruptCommand } from '../../support/interrupt-command.js';
import { chartFolder } from '../../system/chart/tools.js';
import { waitUntil } from '../../system/e2e/wait-until.js';
import type { Tool } from './check.js';
import { kubectl, linesOf, pollLater, run, tristate } from './commands.js';
import { shop, type DeployedShop } from './deployed-shop.js';
import { backUp, backupFile, moveCommand, restoreBackup, restoreCommand } from './guide-commands.js';
import { deleteCluster } from './local-cluster.js';
import { openCustomer } from './order-during.js';
import { allReady, pods } from './pods.js';
import { findUrl, installRelease, uninstall } from './release.js';

export async function withBackupFolder<Result>(work: () => Promise<Result>): Promise<Result> {
  mkdirSync(path.dirname(backupFile), { recursive: true, mode: 0o700 });
  return work().finally(() => rmSync(path.dirname(backupFile), { recursive: true }));
}

/** Backs up while the customer orders. @returns a check that a shop has each order that was confirmed before the backup */
async function backUpUnderOrders(
  customer: TestCustomer,
  inNamespace?: string,
): Promise<() => Promise<string>> {
  let before = customer.confirmed;
  await customer.during(
    () => {
      before = customer.confirmed;
      return backUp(inNamespace);
    },
    { pauseMs: 100, confirmations: 20 },
  );
  return async () => {
    for (const { connection } of customer.accounts)
      assert.ok(await connection.logIn(), 'the account is lost');
    for (const { payer, id } of before) {
      const { body } = await payer.connection.insist({ path: `/api/orders/${id}` });
      assert.equal((body as { status?: string }).status, 'CONFIRMED');
    }
    return `${before.length} orders from before the backup are back`;
  };
}

/** Backs up a deployed shop, deletes its cluster, and restores the backup into a newly deployed shop. */
export function restoreInNewCluster(deployed: DeployedShop, tool: Tool): Promise<string> {
  return withBackupFolder(async () => {
    let url = await findUrl(shop);
    const customer = await openCustomer(() => url, { usesSession: false });
    const requireOrders = await backUpUnderOrders(customer, shop);
    await deleteCluster(tool);
    await deployed.deploy();
    url = await findUrl(shop);
    assert.match(await restoreBackup(shop), /All invariants hold/);
    assert.equal((await customer.order()).status, 'CONFIRMED');
    return requireOrders();
  });
}

/** The restore is killed while all servers wait, and then runs again, while another customer tries to buy. */
export function restoreAfterKill(...options: string[]): Promise<string> {
  return withBackupFolder(async () => {
    await uninstall();
    await installRelease(chartFolder, ...options);
    const url = await findUrl();
    // Stage 9 has no coordinator, so only the customer's retry finishes an order that has timed out.
    const habits = { usesSession: false, whilePending: 'resend' } as const;
    const buyer = await openCustomer(url, habits);
    const requireOrders = await backUpUnderOrders(await openCustomer(url, habits));
    await buyer.during(
      async () => {
        await interruptCommand(restoreCommand(), '✓ stop the servers');
        assert.match(await restoreBackup(), /All invariants hold/);
      },
      { pauseMs: 1_000 },
    );
    return requireOrders();
  });
}

/**
 * The wrong backup is restored under orders. The command is interrupted twice, and repeated. The printed way back must
 * then bring back every order of the former data, although the store has been damaged meanwhile.
 */
export function returnFromWrongBackup(): Promise<string> {
  return withBackupFolder(async () => {
    await uninstall();
    await installRelease(chartFolder);
    await backUp();
    const customer = await openCustomer(await findUrl(), { usesSession: false });
    customer.start({ pauseMs: 250, retries: false });
    await customer.untilConfirmed();
    await interruptCommand(restoreCommand(), '✓ set the data aside');
    await customer.stop();
    const { confirmed } = customer;
    await interruptCommand(restoreCommand(), '✓ start the servers', 'SIGINT');
    const [, wayBack = ''] = /To return to it: npx tristate (.*)/.exec(await restoreBackup()) ?? [];
    const { sets } = JSON.parse(await tristate('aside', '--json')) as { sets: { orders: number }[] };
    assert.ok(
      sets.length === 1 && sets[0]!.orders >= confirmed.filter(({ kind }) => kind === 'order').length,
    );
    // The exit code of `status` is 1 while a process is not ready.
    const report = await tristate('status').catch(({ stdout }: { stdout: string }) => stdout);
    assert.match(report, /1 set of former data takes \d+ MiB/);

    await damageStore();
    const output = await run(process.execPath, 'bootstrap/tristate.mjs', ...wayBack.split(' '), '--yes');
    assert.match(output, /All invariants hold/);
    for (const { payer, id } of confirmed.filter(({ kind }) => kind === 'order')) {
      const { body } = await payer.connection.insist({ path: `/api/orders/${id}` });
      assert.equal((body as { status?: string }).status, 'CONFIRMED');
    }
    await tristate('aside', '--delete', wayBack.split(' ').at(-1)!, '--yes');
    return `${confirmed.length} confirmed deals are back`;
  });
}

async function damageStore(): Promise<void> {
  const script = 'for file in /var/lib/tristate/store/snapshot-*; do echo damaged >$file; done';
  const names = (await pods('store')).map(({ metadata }) => metadata.name);
  for (const name of names) await kubectl('exec', name, '--', 'sh', '-c', script);
  await kubectl('delete', 'pods', ...names);
  await waitUntil('the failure of the store', 300_000, async () => {
    const table = await kubectl('get', 'pods', ...names).catch(String);
    return table.match(/CrashLoopBackOff|Error/g)?.length === names.length || pollLater();
  });
}

/** The move is killed after each of its risky steps, and is repeated after its end. */
export function moveDespiteKills(...options: string[]): Promise<string> {
  return withBackupFolder(async () => {
    await uninstall();
    await installRelease(chartFolder, '--set', 'persistence.enabled=false', ...options);
    const customer = await openCustomer(await findUrl());
    await tristate('balance', 'set', 'least-conn');
    await tristate('database', 'mode', 'cold');
    const move = (...more: string[]): Promise<string> => run(process.execPath, ...moveCommand(), ...more);
    await customer.during(
      () => assert.rejects(move('--set', 'persistence.storageClass=missing'), /no storage class missing/),
      { pauseMs: 250 },
    );
    for (const step of ['stop the services', 'delete the servers', 'helm upgrade', 'replace the data'])
      await interruptCommand(moveCommand(), `✓ ${step}`);
    assert.match(await move(), /now has volumes[^]*All invariants hold/);
    await customer.during(async () => assert.match(await move(), /has volumes already/), { pauseMs: 250 });
    await allReady();
    assert.match(await tristate('balance', 'show', '--json'), /"frontDoor": ?"least-conn"/);
    assert.match(await tristate('database', '--json'), /"mode": ?"cold"/);
    await customer.requireCorrectBooks();
    const claims = linesOf(await kubectl('get', 'persistentvolumeclaims', '--output', 'name'));
    return `${customer.confirmed.length} orders on ${claims.length} volumes`;
  });
}
