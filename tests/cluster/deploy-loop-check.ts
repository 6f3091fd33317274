import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { clusterSchema } from '#contract/database/schemas.js';
import { root } from '../chart/tools.js';
import { describeReply } from '../customer/connection.js';
import type { TestCustomer } from '../customer/test-customer.js';
import { waitUntil } from '../e2e/wait-until.js';
import { skippedOnForeignNodes, type Target } from './check.js';
import { inCheckoutCopy, runLine } from './checkout-copy.js';
import { run, secondsSince } from './commands.js';
import { openCustomer } from './order-during.js';
import { countRestarts, pods } from './pods.js';
import { findUrl, nodePort } from './release.js';

/** The namespace and the release of `npm run deploy`. */
const shop = 'shop';
const editedFile = 'services/account/api/accounts.controller.ts';
const editedCode = "new Problem('unknown-account')";
/** So many requests miss a canary with a tenth of the traffic less than once in a billion times. */
const sampleSize = 200;
const deadlineMs = 120_000;

/** A developer's loop with `npm run deploy`. The responses of the account service show which code runs. */
export async function checkDeployLoop({ tool, kindCluster }: Target): Promise<string> {
  if (tool !== undefined)
    return inCheckoutCopy((folder) => runLoop(folder, tool === 'minikube' ? '--minikube' : ''));
  if (kindCluster === undefined) return skippedOnForeignNodes;
  const existing = await run('kubectl', 'get', 'namespace', shop, '--ignore-not-found');
  assert.equal(
    existing,
    '',
    `The check needs the namespace ${shop} for itself. Delete that namespace first.`,
  );
  // After a failure, the namespace stays for its logs.
  const figures = await inCheckoutCopy((folder) => runLoop(folder, `--cluster ${kindCluster}`));
  await run('kubectl', 'delete', 'namespace', shop);
  return figures;
}

async function runLoop(folder: string, clusterOptions: string): Promise<string> {
  const succeed = async (line: string): Promise<string> => {
    const { exitCode, output } = await runLine(folder, line);
    assert.equal(exitCode, 0, `${line}\n${output}`);
    return output;
  };
  const deploy = (options = ''): Promise<string> => succeed(`npm run deploy -- ${clusterOptions} ${options}`);
  const tristate = (...args: string[]): Promise<string> =>
    run(process.execPath, 'bootstrap/tristate.mjs', '--kube', `${shop}/${shop}`, ...args);
  const containers = async (component?: string): Promise<object> =>
    countRestarts(await pods(component, shop));

  assert.match(await deploy(`--set ${nodePort} --set postgres.synchronous=flush`), /CONFIRMED/);
  const customer = await openCustomer(await findUrl(shop));
  assert.equal((await customer.order()).status, 'CONFIRMED');
  const [all, databases] = [await containers(), await containers('postgres')];
  await deploy();
  assert.deepEqual(await containers(), all);

  /** Edits, deploys, and waits until the new version serves beside `others`. */
  const release = async (
    options: string,
    ...others: string[]
  ): Promise<{ version: string; seconds: number }> => {
    const editedAtMs = performance.now();
    const version = edit(folder);
    await deploy(options);
    const seconds = secondsSince(editedAtMs, await waitForVersions(customer, version, ...others));
    return { version, seconds };
  };
  const stable = await release('');
  const first = await release('--canary account', stable.version);
  await deploy('--rollback account');
  await waitForVersions(customer, stable.version);
  const second = await release('--canary account', stable.version);
  await deploy('--promote account');
  await waitForVersions(customer, second.version);

  assert.deepEqual(await containers('account-canary'), {});
  assert.deepEqual(await containers('postgres'), databases);
  assert.equal(clusterSchema.parse(JSON.parse(await tristate('database', '--json'))).synchronous, 'flush');
  assert.match(await succeed(`helm get values ${shop} --namespace ${shop}`), /synchronous: flush/);
  assert.equal((await customer.order()).status, 'CONFIRMED');
  await customer.requireCorrectBooks();
  await tristate('verify');
  return `from the edit to serving: ${stable.seconds} s for the whole shop, ${first.seconds} s and ${second.seconds} s for a canary`;
}

/** Changes one line. @returns the text of the new version, which is random so that no build cache has it */
function edit(folder: string): string {
  const version = `version ${randomUUID()}`;
  const source = readFileSync(path.join(root, editedFile), 'utf8');
  assert.ok(source.includes(editedCode), `${editedFile} no longer has ${editedCode}`);
  writeFileSync(
    path.join(folder, editedFile),
    source.replace(editedCode, `new Problem('unknown-account', '${version}')`),
  );
  return version;
}

/**
 * Waits until exactly these versions answer through the front door.
 * @returns the value of `performance.now()` when the sample that showed them began
 */
function waitForVersions({ accounts: [account] }: TestCustomer, ...versions: string[]): Promise<number> {
  assert.ok(account !== undefined);
  const seen = new Set<unknown>();
  const sample = async (): Promise<number | undefined> => {
    const beganAtMs = performance.now();
    seen.clear();
    for (let sent = 0; sent < sampleSize; sent += 1) {
      const reply = await account.connection.insist({ path: `/api/accounts/${randomUUID()}` });
      assert.equal(reply.code, 'unknown-account', describeReply(reply));
      seen.add(reply.body['detail']);
    }
    return isDeepStrictEqual(seen, new Set(versions)) ? beganAtMs : undefined;
  };
  return waitUntil(
    `a sample with ${versions.join(' and ')}`,
    deadlineMs,
    sample,
    () => `Seen: ${[...seen].join(', ')}`,
  );
}
