import { randomUUID } from 'node:crypto';
import { rmSync, writeFileSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { CustomerSession } from '#client/customer-session.js';
import { Failure } from '#client/failure.js';
import { FrontDoorClient } from '#client/front-door-client.js';
import { listSkus } from '#client/products.js';
import { waitFor } from '#client/wait-for.js';
import { Release } from '#kube/release.js';
import { describePlaced } from '../outcome-options.js';
import { releaseName } from './helm-release.js';

const timeoutMs = 120_000;
/** A shop that has just started can reject an order because a deadline passes. Each outcome is printed. */
const maxOrders = 3;

/** Orders as a new customer. @throws Failure unless the shop confirms an order */
export async function confirmOrder(context: string, print: (line: string) => void): Promise<void> {
  useContext(context);
  const release = await Release.find(`${releaseName}/${releaseName}`);
  // After a restart of their node, pods are still listed as ready for a while, although no container runs.
  const url = await waitFor(() => release.openFrontDoor().catch(() => undefined), {
    timeoutMs,
    intervalMs: 2_000,
  });
  const frontDoor = new FrontDoorClient(url ?? (await release.openFrontDoor()));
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

/** Selects a context for this process only: kubectl takes the current context from the first file of KUBECONFIG. */
function useContext(context: string): void {
  const file = join(tmpdir(), `tristate-context-${randomUUID()}`);
  writeFileSync(file, `apiVersion: v1\nkind: Config\ncurrent-context: "${context}"\n`, { flag: 'wx' });
  process.once('exit', () => rmSync(file, { force: true }));
  process.env['KUBECONFIG'] =
    file + delimiter + (process.env['KUBECONFIG'] || join(homedir(), '.kube/config'));
}
