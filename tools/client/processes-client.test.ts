import { once } from 'node:events';
import { createServer } from 'node:http';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, test } from '@jest/globals';
import { DirectProcesses } from './processes-client.js';

test('a fault reaches a process that accepts no further connection', async () => {
  const server = createServer((_, response) => response.end('{"act":"fail","id":"1"}')).listen(
    0,
    '127.0.0.1',
  );
  server.maxConnections = 1;
  try {
    await once(server, 'listening');
    const httpAddress = `127.0.0.1:${server.address().port}`;
    const processes = new DirectProcesses([{ name: 'order-1', service: 'order', httpAddress }], 'token');
    await processes.list();
    // `fetch` frees its connection in the next turn.
    await nextTurn();
    expect(await processes.act('order-1', { act: 'fail', forMs: 1_000, share: 1 })).toMatchObject({
      id: '1',
    });
  } finally {
    server.close().closeAllConnections();
  }
});
