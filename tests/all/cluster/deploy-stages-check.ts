// The hardest case for a change of the stage: a single server without a volume, from an earlier chart, and no option set.
import assert from 'node:assert/strict';
import { root } from '../../system/chart/tools.js';
import { keptPodsSince } from '../../system/chart/released-chart.js';
import type { Target } from './check.js';
import { run } from './commands.js';
import { DeployedShop, shop } from './deployed-shop.js';
import { openCustomer, orderDuring } from './order-during.js';
import { findUrl } from './release.js';

export function checkDeployStages(target: Target): Promise<string> {
  return DeployedShop.use(target, async (deployed) => {
    const useChart = (command: string): Promise<string> =>
      deployed.run(`rm -rf charts/tristate && (cd '${root}' && ${command} charts/tristate) | tar -x`);
    const readRevisions = (): Promise<string> => run('helm', 'history', shop, '--namespace', shop);
    const requireRefusal = async (options: string, reason: RegExp): Promise<void> => {
      const revisions = await readRevisions();
      assert.match(await deployed.deploy(options, 1), reason);
      assert.equal(await readRevisions(), revisions);
    };

    await useChart(`git archive ${keptPodsSince}`);
    await deployed.deploy('--stage 1 --set persistence.enabled=false');
    const customer = await openCustomer(await findUrl(shop));
    assert.equal((await customer.order()).status, 'CONFIRMED');

    await useChart('tar -c');
    const replaced = await deployed.replacedBy(async () =>
      assert.match(await deployed.deploy(), /The shop is open.*! Warning: this release has no volumes/s),
    );
    assert.ok(!replaced.includes('postgres-1'), 'the upgrade has replaced the only server');
    await requireRefusal('--stage 2', /would replace the pod shop-tristate-postgres-1.*move-to-volumes/);
    process.stdout.write('  the only server has kept its pod\n');

    const figures: string[] = [];
    for (const stage of [8, 10]) {
      const stop = await orderDuring(customer, () => deployed.deploy(`--stage ${stage}`));
      await customer.requireCorrectBooks();
      await deployed.tristate('verify');
      figures.push(`to stage ${stage}, ${stop}`);
      process.stdout.write(`  stage ${stage} has the customer's orders\n`);
    }
    await requireRefusal('--stage 7', /data cannot move back from stage 10 to stage 7/);
    return figures.join('; ');
  });
}
