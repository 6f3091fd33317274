import assert from 'node:assert/strict';
import { chartFolder } from '../../system/chart/tools.js';
import { waitUntil } from '../../system/e2e/wait-until.js';
import { helm, kubectl, linesOf, pollLater, tristate } from './commands.js';
import { backUp, restoreBackup } from './guide-commands.js';
import { openCustomer, orderDuring } from './order-during.js';
import { allReady, ofShop, pods, replaced } from './pods.js';
import { findPrimary } from './primary.js';
import { findUrl, installRelease, nodePort, uninstall } from './release.js';

const deadlineMs = 300_000;
const ofData = `${ofShop},app.kubernetes.io/component in (postgres,store,database-failover)`;

/** Deletes the pods of a component at once, as if their nodes were lost. */
export async function deleteByForce(component: string): Promise<void> {
  const selector = `${ofShop},app.kubernetes.io/component=${component}`;
  await kubectl('delete', 'pods', '--selector', selector, '--grace-period', '0', '--force');
}

export async function deleteServersByForce(): Promise<string> {
  const customer = await openCustomer(await findUrl());
  const figures = await orderDuring(customer, async () => {
    await deleteByForce('postgres');
    await allReady();
    await findPrimary();
  });
  await customer.requireCorrectBooks();
  return figures;
}

/** The servers, the store and the database failover lose their pods and their volumes together. */
export async function loseVolumes(...options: string[]): Promise<void> {
  await uninstall();
  await installRelease(chartFolder, ...options);
  const customer = await openCustomer(await findUrl());
  assert.equal((await customer.order()).status, 'CONFIRMED');
  await backUp();

  await kubectl('delete', 'persistentvolumeclaims', '--selector', ofData, '--wait=false');
  await kubectl('delete', 'pods', '--selector', ofData, '--grace-period', '1');
  await waitUntil('the refusal', deadlineMs, async () => {
    const log = await kubectl('logs', 'shop-tristate-postgres-1').catch(String);
    return log.includes('refuses to start with an empty database') || pollLater();
  });
  for (const { metadata } of await pods('postgres'))
    await assert.rejects(kubectl('exec', metadata.name, '--', 'pg_isready', '-h', '/tmp'));

  await restoreBackup();
  await customer.during(allReady, { pauseMs: 250 });
  await customer.requireCorrectBooks();
  await tristate('verify');
}

/** Orders and balances survive the loss of all pods, and the removal of the release. */
export async function checkPersistence(): Promise<string> {
  await uninstall();
  await installRelease(chartFolder);
  let url = await findUrl();
  // A new release has new keys, and so rejects the sessions and tokens of the former release.
  const customer = await openCustomer(() => url, { usesSession: false });
  const orderAndAudit = async (): Promise<void> => {
    assert.equal((await customer.order()).status, 'CONFIRMED');
    await customer.requireCorrectBooks();
  };
  await orderAndAudit();

  const before = await pods();
  await kubectl('delete', 'pods', '--selector', ofShop);
  await allReady();
  assert.equal((await replaced(before)).length, before.length);
  await orderAndAudit();

  await uninstall({ keepsVolumes: true });
  await installRelease(chartFolder);
  url = await findUrl();
  for (const { connection } of customer.accounts) assert.ok(await connection.logIn(), 'the account is lost');
  await orderAndAudit();
  await tristate('verify');
  const claims = linesOf(await kubectl('get', 'persistentvolumeclaims', '--output', 'name'));
  return `${customer.confirmed.length} orders kept on ${claims.length} volumes`;
}

/** The chart cannot see which stage has left the volumes, so PostgreSQL keeps the later stage closed. */
export async function installLaterStageOnOldVolumes(): Promise<void> {
  await uninstall();
  await installRelease(chartFolder, '--values', `${chartFolder}/stages/04-load-balancer.yaml`);
  let url = await findUrl();
  const customer = await openCustomer(() => url, { usesSession: false });
  assert.equal((await customer.order()).status, 'CONFIRMED');

  await uninstall({ keepsVolumes: true });
  const later = ['--values', `${chartFolder}/stages/08-database-split.yaml`, '--set', nodePort];
  await helm('install', 'shop', chartFolder, ...later);
  for (const component of ['postgres', 'monolith'])
    await waitUntil(`the advice of ${component}`, deadlineMs, async () => {
      const selector = `app.kubernetes.io/component=${component}`;
      const log = await kubectl('logs', '--selector', selector, '--tail', '-1').catch(String);
      return log.includes('evolve.fromStage') || pollLater();
    });

  // Helm's --wait would take the pods that have crashed until now for a failure.
  await helm('upgrade', 'shop', chartFolder, ...later, '--set', 'evolve.fromStage=4');
  await allReady();
  url = await findUrl();
  for (const { connection } of customer.accounts) assert.ok(await connection.logIn(), 'the account is lost');
  assert.equal((await customer.order()).status, 'CONFIRMED');
  await customer.requireCorrectBooks();
  await tristate('verify');
}
