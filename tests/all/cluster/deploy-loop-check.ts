import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { clusterSchema } from '#contract/database/schemas.js';
import { describeReply } from '../../support/customer/connection.js';
import type { TestCustomer } from '../../support/customer/test-customer.js';
import { waitUntil } from '../../system/e2e/wait-until.js';
import { checkAddresses } from './address-check.js';
import { restoreInNewCluster } from './backup-checks.js';
import type { Target } from './check.js';
import { accountFile, DeployedShop, sharedFile, shop } from './deployed-shop.js';
import { openCustomer } from './order-during.js';
import { pods } from './pods.js';

/** So many requests miss a canary with a tenth of the traffic less than once in a billion times. */
const sampleSize = 200;
const deadlineMs = 300_000;
const urlPattern = /http:\/\/localhost:\d+/;

/**
 * A developer's loop with `npm run deploy`. The responses of the account service show which code runs.
 * At the end, the shop moves to a new cluster through a backup.
 */
export function checkDeployLoop(target: Target): Promise<string> {
  return DeployedShop.use(target, async (deployed) => {
    const output = await deployed.deploy('--set orders.retention=36h');
    assert.match(output, /CONFIRMED/);
    if (target.tool === 'kind') assert.match(output, /localhost:\d+\n$/);
    const forward = `bootstrap/cli.mjs --kube ${shop}/${shop} forward`;
    const figures = await whileRunning(deployed, forward, async (read) => {
      const urls = [output, await read(urlPattern)].flatMap((text) => urlPattern.exec(text)?.[0] ?? []);
      await checkAddresses(deployed, urls);
      const customer = await openCustomer(urls[0] ?? '');
      assert.equal((await customer.order()).status, 'CONFIRMED');
      const replaced = await deployed.replacedBy(async () =>
        releaseVersions(deployed, customer, await saveUnderWatch(deployed, customer)),
      );
      assert.deepEqual(replaced, ['account-1', 'account-2']);
      assert.equal(
        clusterSchema.parse(JSON.parse(await deployed.tristate('database', '--json'))).synchronous,
        'flush',
      );
      assert.match(await deployed.run(`helm get values ${shop} --namespace ${shop}`), /retention: 36h/);
      assert.equal((await customer.order()).status, 'CONFIRMED');
      await customer.requireCorrectBooks();
      await deployed.tristate('verify');
      return `only the pods of account were replaced, and the shop stayed at ${urls.join(' and ')}`;
    });
    if (target.tool === undefined) return `${figures}; the new cluster is skipped, because of --context`;
    return `${figures}; ${await restoreInNewCluster(deployed, target.tool)}`;
  });
}

/** Saves a syntax error, and then an edit. @returns the version of the edit */
function saveUnderWatch(deployed: DeployedShop, customer: TestCustomer): Promise<string> {
  return whileRunning(
    deployed,
    `bootstrap/scripts/deploy.mjs --watch ${deployed.clusterOptions}`,
    async (read) => {
      const nextDeploy = (): Promise<string> => read(/Watching for changes/);
      const replaced = await deployed.replacedBy(async () => {
        assert.match(await nextDeploy(), /CONFIRMED/);
        deployed.append(accountFile, 'const = ;\n');
        assert.match(await nextDeploy(), /accounts\.controller\.ts:\d+.*has failed/s);
      });
      assert.deepEqual(replaced, []);
      const version = deployed.editAccount();
      assert.match(await nextDeploy(), /✓ load the changed files into the nodes.*CONFIRMED/s);
      await deployed.run(`kubectl delete pod shop-tristate-account-1 --namespace ${shop}`);
      await deployed.run(
        `kubectl rollout status statefulset/shop-tristate-account --namespace ${shop} --timeout 5m`,
      );
      await waitForVersions(customer, version);
      return version;
    },
  );
}

async function releaseVersions(
  deployed: DeployedShop,
  customer: TestCustomer,
  stable: string,
): Promise<void> {
  deployed.append(sharedFile, "if (process.env['POD_NAME']) throw new Error('a planted crash');\n");
  const replaced = await deployed.replacedBy(async () =>
    assert.match(await deployed.deploy('', 1), /a planted crash.*stopped at account.*revision again/s),
  );
  assert.deepEqual(replaced, ['account-2']);
  deployed.append(sharedFile, '');

  const first = deployed.editAccount();
  await deployed.deploy('--canary account');
  await waitForVersions(customer, first, stable);
  await deployed.deploy('--rollback account');
  await waitForVersions(customer, stable);
  const second = deployed.editAccount();
  await deployed.deploy('--canary account');
  await waitForVersions(customer, second, stable);
  await deployed.deploy('--promote account');
  await waitForVersions(customer, second);
  assert.deepEqual(await pods('account-canary', shop), []);

  // The promotion is one revision, and Helm can change the fields that deploy has applied.
  await deployed.run(`helm rollback ${shop} --namespace ${shop} --wait`);
  await waitForVersions(customer, second, stable);
}

/** Runs a Node program in the clone during `work`. `read` waits for a pattern, and returns the output since its last call. */
async function whileRunning(
  { folder }: DeployedShop,
  line: string,
  work: (read: (end: RegExp) => Promise<string>) => Promise<string>,
): Promise<string> {
  const child = spawn(process.execPath, line.trim().split(' '), { cwd: folder });
  const chunks: string[] = [];
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding('utf8').on('data', (text: string) => chunks.push(text));
  const take = (end: RegExp): string | undefined =>
    end.test(chunks.join('')) ? chunks.splice(0).join('') : undefined;
  try {
    return await work((end) =>
      waitUntil(
        `${end.source} from ${line}`,
        deadlineMs,
        () => take(end),
        () => chunks.join(''),
      ),
    );
  } finally {
    child.kill();
  }
}

/** Waits until exactly these versions answer through the front door. */
function waitForVersions({ accounts: [account] }: TestCustomer, ...versions: string[]): Promise<true> {
  assert.ok(account !== undefined);
  const seen = new Set<unknown>();
  const sample = async (): Promise<true | undefined> => {
    seen.clear();
    for (let sent = 0; sent < sampleSize; sent += 1) {
      const reply = await account.connection.insist({ path: `/api/accounts/${randomUUID()}` });
      assert.equal(reply.code, 'unknown-account', describeReply(reply));
      seen.add(reply.body['detail']);
    }
    return isDeepStrictEqual(seen, new Set(versions)) || undefined;
  };
  return waitUntil(
    `a sample with ${versions.join(' and ')}`,
    deadlineMs,
    sample,
    () => `Seen: ${[...seen].join(', ')}`,
  );
}
