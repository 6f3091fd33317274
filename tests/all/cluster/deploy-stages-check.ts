// Changes of the stage with no option set. A release without volumes begins with an earlier chart.
import assert from 'node:assert/strict';
import type { TestCustomer } from '../../support/customer/test-customer.js';
import { keptPodsSince } from '../../system/chart/released-chart.js';
import { root } from '../../system/chart/tools.js';
import { lastRelease } from '../../system/releases/read-surface.js';
import type { Target } from './check.js';
import { run } from './commands.js';
import { DeployedShop, shop } from './deployed-shop.js';
import { openCustomer, orderDuring } from './order-during.js';
import { findUrl } from './release.js';

export function checkDeployStages(target: Target): Promise<string> {
  return DeployedShop.use(target, async (deployed) => {
    await installReleased(deployed, keptPodsSince, 1);
    const replaced = await deployed.replacedBy(async () =>
      assert.match(
        await deployed.deploy(),
        /The shop is running on.*! Warning: this release has no volumes/s,
      ),
    );
    assert.ok(!replaced.includes('postgres-1'), 'the upgrade has replaced the only server');
    for (const stage of [2, 8])
      await requireRefusal(deployed, stage, /would replace the pod .*move-to-volumes/);
    process.stdout.write('  the only server has kept its pod\n');

    await installReleased(deployed, lastRelease, 7);
    const figures = [await carry(deployed, await openCustomer(await findUrl(shop)), 7, 8)];

    await deployed.deploy('--delete-data --stage 1');
    const customer = await openCustomer(await findUrl(shop));
    figures.push(await carry(deployed, customer, 1, 8), await carry(deployed, customer, 8, 10));
    await requireRefusal(deployed, 7, /data cannot move back from stage 10 to stage 7/);
    return figures.join('; ');
  });
}

async function installReleased(deployed: DeployedShop, commit: string, stage: number): Promise<void> {
  const useChart = (pack: string): Promise<string> =>
    deployed.run(`rm -rf charts/tristate && (cd '${root}' && ${pack} charts/tristate) | tar -x`);
  await useChart(`git archive ${commit}`);
  await deployed.deploy(`--delete-data --stage ${stage} --set persistence.enabled=false`);
  await useChart('tar -c');
}

async function carry(
  deployed: DeployedShop,
  customer: TestCustomer,
  from: number,
  to: number,
): Promise<string> {
  const stop = await orderDuring(customer, () => deployed.deploy(`--stage ${to}`));
  await customer.requireCorrectBooks();
  await deployed.tristate('verify');
  process.stdout.write(`  stage ${to} has the orders of stage ${from}\n`);
  return `from stage ${from} to ${to}, ${stop}`;
}

async function requireRefusal(deployed: DeployedShop, stage: number, reason: RegExp): Promise<void> {
  const readRevisions = (): Promise<string> => run('helm', 'history', shop, '--namespace', shop);
  const revisions = await readRevisions();
  assert.match(await deployed.deploy(`--stage ${stage}`, 1), reason);
  assert.equal(await readRevisions(), revisions);
}
