import assert from 'node:assert/strict';
import { frontDoorStrategies } from '#protocols/balancing/strategy.js';
import { waitUntil } from '../../system/e2e/wait-until.js';
import { pollLater, run } from './commands.js';
import { shop, type DeployedShop } from './deployed-shop.js';

const clientCount = 32;
const deadlineMs = 120_000;

/** Each URL must listen only on loopback, and reach both instances in each strategy and after nginx's pods are replaced. */
export async function checkAddresses(deployed: DeployedShop, urls: readonly string[]): Promise<void> {
  for (const { port } of urls.map((url) => new URL(url))) {
    const listeners = await run('ss', '--listening', '--tcp', '--numeric', '--no-header', `sport = :${port}`);
    assert.deepEqual(listeners.match(new RegExp(`\\S+:${port}\\b`, 'g')), [`127.0.0.1:${port}`]);
  }
  const reachBothInstances = async (when: string): Promise<void> => {
    for (const url of urls)
      await waitUntil(`answers of both instances at ${url} ${when}`, deadlineMs, async () => {
        const names = await Promise.all(
          Array.from({ length: clientCount }, (_, client) => askAs(client, url)),
        );
        return [...new Set(names)].sort().join() === 'inventory-1,inventory-2' || pollLater();
      });
  };
  // The open connections of `fetch` are closed by each reload of nginx. The last strategy is the default.
  for (const strategy of frontDoorStrategies.toReversed()) {
    await deployed.tristate('balance', 'set', strategy);
    await reachBothInstances(`with ${strategy}`);
  }
  await deployed.run(
    `kubectl delete pods --namespace ${shop} --selector app.kubernetes.io/component=front-door`,
  );
  await reachBothInstances('with new pods of nginx');
}

/** Returns the name of the instance that has answered, or what went wrong. */
async function askAs(client: number, url: string): Promise<string> {
  const options = {
    headers: { 'x-forwarded-for': `198.18.${client}.1` },
    signal: AbortSignal.timeout(10_000),
  };
  try {
    const response = await fetch(`${url}/api/products/MUG-BLU-1`, options);
    await response.arrayBuffer();
    return String(response.ok ? response.headers.get('x-served-by') : response.status);
  } catch (error) {
    return String(error);
  }
}
