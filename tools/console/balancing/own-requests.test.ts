import { once } from 'node:events';
import { createServer } from 'node:http';
import { expect, test } from '@jest/globals';
import { FrontDoorClient } from '#client/front-door-client.js';
import { OwnRequests } from './own-requests.js';

test("explains as many reported requests as this process has sent to the shop's API", async () => {
  const server = createServer((_request, response) => response.end('{}')).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const own = new OwnRequests(() => 0);
  const stop = own.listen();
  try {
    const shop = new FrontDoorClient(`http://127.0.0.1:${server.address().port}`);
    await shop.call({ method: 'GET', path: '/api/products/MUG-BLU-1' });
    await shop.call({ method: 'POST', path: '/api/accounts', body: {} });
    await shop.call({ method: 'GET', path: '/control/topology' });
    expect([own.explain(1), own.explain(1), own.explain(0), own.explain(1)]).toEqual([
      true,
      true,
      true,
      false,
    ]);
  } finally {
    stop();
    server.closeAllConnections();
    server.close();
  }
});
