// The other checks have the images in their nodes, umask 022 and Helm 4. A user's cluster may have none of these.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { z } from 'zod';
import type { Target } from './check.js';
import { isInEngine } from './closed-engine.js';
import { linesOf, run, secondsSince } from './commands.js';
import { DeployedShop, shop } from './deployed-shop.js';
import { cacheFolder } from './downloads.js';
import { listNodes } from './local-cluster.js';
import { withSlowRegistry } from './slow-registry.js';

/** The services give up on PostgreSQL, and crash, before its image has arrived. */
const pullSeconds = { postgres: 330, redis: 5, nginx: 5 };
/** Kubernetes looks at a deleted namespace again after half of the longest grace period, which is 105 s. */
const maxDeletionSeconds = 120;
const helm3 = `export PATH=${path.join(cacheFolder, 'helm-3/bin')}:$PATH`;

const workloadsSchema = z.object({
  items: z.array(z.object({ metadata: z.object({ name: z.string(), generation: z.int() }) })),
});

export async function checkUnkindDeploy(target: Target): Promise<string> {
  if (!isInEngine) return "skipped, because it needs the test's own engine";
  if (target.tool === 'kind') await run('kind', 'create', 'cluster', '--config', 'deploy/kind/cluster.yaml');
  const [node, ...others] = await listNodes(target.kindCluster ?? '');
  if (node === undefined || others.length > 0) return 'skipped, because it needs a cluster of one node';
  return DeployedShop.use(target, async (deployed) => {
    const deploy = (extraEnv: readonly object[]): Promise<string> => {
      writeFileSync(path.join(deployed.folder, 'own.yaml'), JSON.stringify({ extraEnv }));
      return deployed.run(
        `${helm3}; umask 077; npm run deploy -- ${deployed.clusterOptions} --values own.yaml`,
      );
    };
    assert.match(await deployed.run(`${helm3}; helm version --short`), /^v3\./);
    await deployed.run('chmod -R go-rwx .');

    const literal = [
      { name: 'REMOVED', value: 'a' },
      { name: 'MOVED', value: 'b' },
    ];
    const first = await withSlowRegistry(node, pullSeconds, () => deploy(literal));
    assert.match(first, /pulling [^;\n]*postgres:18.*CONFIRMED/s);
    process.stdout.write('  the first deploy has waited for its images\n');

    await checkRemovedFields(deployed, deploy);
    process.stdout.write('  Helm 3 has found the workloads as deploy has left them\n');

    const startedAtMs = performance.now();
    await run('kubectl', 'delete', 'namespace', shop);
    const seconds = secondsSince(startedAtMs);
    assert.ok(seconds <= maxDeletionSeconds, `Deleting the namespace took ${seconds} s.`);
    return `the namespace was deleted in ${seconds} s`;
  });
}

/** With new code, a variable disappears, and another variable gets `valueFrom`. Each workload must change only once. */
async function checkRemovedFields(
  deployed: DeployedShop,
  deploy: (extraEnv: readonly object[]) => Promise<string>,
): Promise<void> {
  const get = (...args: string[]): Promise<string> => run('kubectl', 'get', '--namespace', shop, ...args);
  const readGenerations = async (): Promise<Map<string, number>> => {
    const { items } = workloadsSchema.parse(JSON.parse(await get('statefulsets', '--output', 'json')));
    return new Map(items.map(({ metadata }) => [metadata.name, metadata.generation]));
  };
  const before = await readGenerations();
  deployed.editAccount();
  const moved = { name: 'MOVED', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } };
  assert.match(await deploy([moved]), /one after the other: account, .*CONFIRMED/s);
  const changedTwice = [...(await readGenerations())].filter(
    ([name, generation]) => generation > (before.get(name) ?? 0) + 1,
  );
  assert.deepEqual(changedTwice, []);
  const variables = await run('kubectl', 'exec', '--namespace', shop, 'shop-tristate-account-1', '--', 'env');
  assert.deepEqual(
    linesOf(variables).filter((line) => /^(RE)?MOVED=/.test(line)),
    ['MOVED=shop-tristate-account-1'],
  );
}
