import assert from 'node:assert/strict';
import path from 'node:path';
import { chartFolder } from '../../system/chart/tools.js';
import { waitUntil } from '../../system/e2e/wait-until.js';
import { lastRelease } from '../../system/releases/read-surface.js';
import { withBackupFolder } from './backup-checks.js';
import { skippedOnForeignNodes, type Target } from './check.js';
import { helm, kubectl, pollLater, run, tristate } from './commands.js';
import { moveCommand } from './guide-commands.js';
import { provideLastRelease } from './downloads.js';
import { provideImage } from './local-cluster.js';
import { openCustomer, orderDuring } from './order-during.js';
import { deleteByForce } from './persistence-check.js';
import { allReady, pods, replaced } from './pods.js';
import { deletePrimary } from './primary.js';
import { findUrl, installRelease, nodePort, uninstall } from './release.js';

const deadlineMs = 300_000;

/** A plain upgrade of a release without volumes replaces the database servers in turn. The guide then moves it onto volumes. */
export async function upgradeLastRelease({ kindCluster }: Target): Promise<string> {
  if (kindCluster === undefined) return skippedOnForeignNodes;
  await uninstall();
  const checkout = provideLastRelease();
  await provideImage(kindCluster, `tristate:${lastRelease}`, checkout);
  const values = `image.tag=${lastRelease},persistence.enabled=false`;
  await installRelease(path.join(checkout, 'charts/tristate'), '--set', values);
  // The new record of the moved release must not take the shop back to an earlier epoch.
  await deletePrimary();
  const customer = await openCustomer(await findUrl());
  const servers = await pods('postgres');
  const stop = await orderDuring(customer, () =>
    helm('upgrade', 'shop', chartFolder, '--set', nodePort, '--wait', '--timeout', '10m').then(allReady),
  );
  assert.equal((await replaced(servers)).length, servers.length);
  assert.doesNotMatch(
    await kubectl('get', 'pods', '--output', 'jsonpath={..image}'),
    new RegExp(lastRelease),
  );
  await customer.requireCorrectBooks();
  await tristate('verify');

  await waitUntil('the new files in the pod', deadlineMs, () =>
    kubectl('exec', 'shop-tristate-postgres-1', '--', 'cat', '/run/tristate/postgres/had-data').catch(
      pollLater,
    ),
  );
  await withBackupFolder(() => run(process.execPath, ...moveCommand()));
  await deleteByForce('postgres');
  await allReady();
  await customer.during(allReady, { pauseMs: 250 });
  await customer.requireCorrectBooks();
  return stop;
}
