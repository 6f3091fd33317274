import { once } from 'node:events';
import { createServer } from 'node:http';
import { expect, test } from '@jest/globals';
import { readAll } from './readers.js';

test('the readers fill the cache with each product exactly once', async () => {
  const seen: string[] = [];
  const server = createServer(({ url, headers }, response) => {
    seen.push(`${url} ${String(headers['x-consistency'])}`);
    response.end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const host = { shop: { url: `http://127.0.0.1:${server.address().port}` }, defer: () => undefined };
  const skus = Array.from({ length: 301 }, (_, number) => `SKU-${number}`);
  await readAll({ host, readers: 8 }, skus).finally(() => server.close());
  expect(seen.sort()).toEqual(skus.map((sku) => `/api/products/${sku} eventual`).sort());
}, 60_000);
