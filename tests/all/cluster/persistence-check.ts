import assert from 'node:assert/strict';
import { chartFolder } from '../../system/chart/tools.js';
import { kubectl, linesOf, tristate } from './commands.js';
import { openCustomer } from './order-during.js';
import { allReady, ofShop, pods, replaced } from './pods.js';
import { findUrl, installRelease, uninstall } from './release.js';

const values = ['--set', 'persistence.enabled=true,postgres.synchronous=flush'];

/** With volumes, orders and balances survive the loss of all pods, and the removal of the release. */
export async function checkPersistence(): Promise<string> {
  await uninstall();
  await installRelease(chartFolder, ...values);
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
  await installRelease(chartFolder, ...values);
  url = await findUrl();
  for (const { connection } of customer.accounts) assert.ok(await connection.logIn(), 'the account is lost');
  await orderAndAudit();
  await tristate('verify');
  const claims = linesOf(await kubectl('get', 'persistentvolumeclaims', '--output', 'name'));
  return `${customer.confirmed.length} orders kept on ${claims.length} volumes`;
}
