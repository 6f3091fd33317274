import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import type { NewSession } from '#contract/console/session.js';
import type { RunState } from '#contract/console/runs.js';
import type { Attempt } from '#contract/console/shop.js';
import { FrontDoorClient } from '#client/front-door-client.js';
import { listPlentifulProducts } from '#client/products.js';
import { waitUntil } from '../../system/e2e/wait-until.js';

interface Addresses {
  readonly url: string;
  readonly consoleUrl: string;
}

/** Follows the front door to the page of the console, and places an order as the page does. */
export async function orderThroughConsole({ url, consoleUrl }: Addresses): Promise<void> {
  const page = await fetch(url);
  assert.equal(page.url, `${consoleUrl}/`);
  const [, script = ''] = /src="(\/assets\/page-[^"]+)"/.exec(await page.text()) ?? [];
  assert.equal((await fetch(new URL(script, consoleUrl))).status, 200);

  const call = await openSession(consoleUrl, {});
  const [product] = await listPlentifulProducts(new FrontDoorClient(url), 1);
  const items = [{ sku: product?.sku ?? '', quantity: 1 }];
  const attempt = (await call('POST', '/api/shop/orders', { items, key: randomUUID() })) as Attempt;
  assert.deepEqual([attempt.ended, attempt.orderStatus], ['response', 'CONFIRMED']);
}

/** Detects only a hang. Before the load, 16 customers need two password hashes each, which is slow on a busy machine. */
const runDeadlineMs = 300_000;

/** The console starts the command line in its own container. */
export async function loadThroughConsole({ consoleUrl }: Addresses, adminToken: string): Promise<void> {
  const call = await openSession(consoleUrl, { adminToken });
  const parameters = { rate: 20, duration: 2 };
  const started = (await call('POST', '/api/runs', { kind: 'load', parameters })) as RunState;
  let run = started;
  await waitUntil(
    'the end of the load test',
    runDeadlineMs,
    async () => {
      run = (await call('GET', `/api/runs/${started.id}`)) as RunState;
      return run.state === 'running' ? undefined : true;
    },
    () => JSON.stringify(run).slice(0, 2_000),
  );
  // On a busy machine some of its requests may fail.
  assert.deepEqual([run.hasReport, run.error], [true, undefined]);
}

type Call = (method: 'GET' | 'POST', path: string, body?: object) => Promise<unknown>;

async function openSession(consoleUrl: string, session: NewSession): Promise<Call> {
  const callAs =
    (token: string): Call =>
    async (method, path, body) => {
      const headers = { 'content-type': 'application/json', authorization: `Bearer ${token}` };
      const content = body === undefined ? {} : { body: JSON.stringify(body) };
      const response = await fetch(new URL(path, consoleUrl), { method, headers, ...content });
      if (!response.ok)
        assert.fail(`${method} ${path} returned ${response.status}: ${await response.text()}`);
      return response.json();
    };
  const { token } = (await callAs('')('POST', '/api/session', session)) as { token: string };
  return callAs(token);
}
