import { describePlaced } from '#client/describe-placed.js';
import { CustomerSession } from '#client/customer-session.js';
import { Failure } from '#client/failure.js';
import { FrontDoorClient } from '#client/front-door-client.js';
import { listSkus } from '#client/products.js';
import { waitFor } from '#client/wait-for.js';
import { Release } from './kube/release.js';
import { releaseName } from './helm-release.js';
import type { Shell } from './shell.js';

const timeoutMs = 120_000;
/** A shop that has just started can reject an order because a deadline passes. Each outcome is printed. */
const maxOrders = 3;

/** Places an order at `url`, or else through a tunnel. Returns `url` only if the order has passed through it. */
export async function confirmShop(
  { progress }: Shell,
  context: string,
  url?: string,
): Promise<string | undefined> {
  const address = url && (await isAnswering(url)) ? url : undefined;
  if (url !== address)
    progress.line(`! ${url} does not answer. See "The shop's address" in docs/guide/kubernetes.md.`);
  await progress.step('place an order', async () =>
    confirmOrder(address ?? (await openTunnel(context)), progress.line),
  );
  return address;
}

/** Orders as a new customer. @throws Failure unless the shop confirms an order */
async function confirmOrder(url: string, print: (line: string) => void): Promise<void> {
  const frontDoor = new FrontDoorClient(url);
  const customer = await CustomerSession.open(frontDoor, { timeoutMs, setUpTimeoutMs: timeoutMs });
  for (const sku of (await listSkus(frontDoor)).slice(0, maxOrders)) {
    const placed = await customer.placeOrder({ items: [{ sku, quantity: 1 }] }, { wait: true });
    print(describePlaced(placed));
    if (placed.outcome === 'CONFIRMED') return;
  }
  throw new Failure(
    'The pods are ready, but the shop confirms no order. Correct the code or the values, and deploy again.',
  );
}

/** A new NodePort needs a moment. A NetworkPolicy or a Docker on another machine can keep the URL closed for good. */
async function isAnswering(url: string): Promise<boolean> {
  const ask = (): Promise<boolean> =>
    fetch(`${url}/healthz`, { signal: AbortSignal.timeout(2_000) }).then(
      ({ ok }) => ok,
      () => false,
    );
  return (await waitFor(ask, { timeoutMs: timeoutMs / 4, intervalMs: 500 })) === true;
}

/** Returns a URL of the front door that lasts as long as this process. */
async function openTunnel(context: string): Promise<string> {
  const release = await Release.find(`${releaseName}/${releaseName}`, context);
  // After a restart of their node, pods are still listed as ready for a while, although no container runs.
  const url = await waitFor(() => release.openFrontDoor().catch(() => undefined), {
    timeoutMs,
    intervalMs: 2_000,
  });
  return url ?? release.openFrontDoor();
}
