import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import type { Target } from './check.js';
import { DeployedShop, sharedFile, shop } from './deployed-shop.js';
import { nodePort } from './release.js';
import { maxFailed, skippedOnBusyMachine, watchDuring } from './watch-during.js';

interface Results {
  readonly failures: string[];
  readonly summaries: string[];
}

/** Delivers edits with `npm run deploy`, and an image with Helm alone. Prints the figures of each round. */
export function checkDeployUnderOrders(target: Target, rounds: number): Promise<string> {
  return DeployedShop.use(target, async (deployed) => {
    await deployed.deploy(`--set ${nodePort}`);
    const results: Results = { failures: [], summaries: [] };
    for (let round = 1; round <= rounds; round += 1)
      await runRound(deployed, target.kindCluster ?? '', results);
    await deployed.tristate('verify');
    assert.deepEqual(results.failures, []);
    const wasTooBusy = results.summaries.some((summary) => summary.endsWith(skippedOnBusyMachine));
    return `${rounds} × 3 releases${wasTooBusy ? `; ${skippedOnBusyMachine}` : ''}`;
  });
}

/** A round goes on after a release has failed its check, so that the figures include bad runs. */
async function runRound(
  deployed: DeployedShop,
  cluster: string,
  { failures, summaries }: Results,
): Promise<void> {
  const underOrders = (title: string, work: () => Promise<unknown>): Promise<string[]> =>
    deployed.replacedBy(async () => {
      const summary = await watchDuring(work, maxFailed.planned, [], shop).catch((error: unknown) => {
        failures.push(`${title}: ${String(error)}`);
        return String(error);
      });
      summaries.push(summary);
      process.stdout.write(`  ${title}: ${summary}\n`);
    });
  const readVersions = async (): Promise<string[]> => {
    const { members } = JSON.parse(await deployed.tristate('members', '--json')) as {
      members: { version: string }[];
    };
    return [...new Set(members.map(({ version }) => version.replace(/.*\+/, '')))];
  };

  const former = await readVersions();
  deployed.append(sharedFile, `export const edit = '${randomUUID()}';\n`);
  const replaced = await underOrders('an edit of shared code', () => deployed.deploy());
  assert.deepEqual(
    replaced.filter((pod) => /postgres|redis/.test(pod)),
    [],
  );
  assert.deepEqual(
    (await readVersions()).filter((version) => former.includes(version)),
    [],
  );

  deployed.editAccount();
  assert.deepEqual(await underOrders('an edit of account', () => deployed.deploy()), [
    'account-1',
    'account-2',
  ]);

  const { image } = JSON.parse(
    await deployed.run(`helm get values ${shop} --namespace ${shop} --output json`),
  );
  const tag = `build-${randomUUID().slice(0, 8)}`;
  const name = 'docker.io/library/tristate';
  await deployed.run(
    `kind get nodes --name ${cluster} | xargs -I NODE docker exec NODE ctr -n k8s.io images tag ${name}:${image.tag} ${name}:${tag}`,
  );
  await underOrders('a new image.tag with Helm alone', () =>
    deployed.run(
      `helm upgrade ${shop} charts/tristate --namespace ${shop} --reset-then-reuse-values --set image.tag=${tag} --wait --timeout 10m`,
    ),
  );
  assert.deepEqual(await readVersions(), [tag]);
}
