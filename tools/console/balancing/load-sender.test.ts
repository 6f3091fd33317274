import { once } from 'node:events';
import { createServer } from 'node:http';
import { expect, test } from '@jest/globals';
import { FrontDoorClient } from '#client/front-door-client.js';
import { waitFor } from '#client/wait-for.js';
import { sumOf } from '#contract/console/latencies.js';
import { LoadSender } from './load-sender.js';

test('counts served and failed requests, also after a change of the rate', async () => {
  const items = [{ sku: 'MUG', name: 'Mug', priceMinor: 100, available: 5 }];
  let status = 200;
  const server = createServer(({ url }, response) => {
    const page = { items, page: 1, pageSize: 100, total: 1 };
    response.writeHead(url === '/api/products/MUG' ? status : 200).end(JSON.stringify(page));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const shop = new FrontDoorClient(`http://127.0.0.1:${server.address().port}`);
  const sender = await LoadSender.start(shop, { scenario: 'hot-sku', rate: 50 });
  const takeFirst = () =>
    waitFor(
      async () => {
        const { latencies, failed } = sender.take();
        const served = sumOf(latencies.counts);
        return served + failed === 0 ? undefined : { isServed: served > 0, hasFailed: failed > 0 };
      },
      { timeoutMs: 30_000 },
    );
  try {
    expect(await takeFirst()).toEqual({ isServed: true, hasFailed: false });
    status = 429;
    sender.setRate(200);
    sender.take();
    expect(await takeFirst()).toEqual({ isServed: false, hasFailed: true });
    expect(sender.load).toEqual({ scenario: 'hot-sku', rate: 200 });
  } finally {
    sender.stop();
    server.close().closeAllConnections();
  }
}, 60_000);
