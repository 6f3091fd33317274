import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, expect, test } from '@jest/globals';
import { RepeatedRequest } from './repeated-request.js';

let server: Server | undefined;

afterEach(() => {
  server?.closeAllConnections();
  server?.close();
});

async function start(listener: Parameters<typeof createServer>[1]): Promise<string> {
  const started = (server = createServer(listener));
  await new Promise<void>((resolve) => started.listen(0, '127.0.0.1', resolve));
  return `http://127.0.0.1:${(started.address() as AddressInfo).port}/pulse`;
}

test('uses one connection, and replaces it after the server has closed it', async () => {
  let connections = 0;
  const url = await start((_request, response) => response.end('alive'));
  server?.on('connection', () => (connections += 1));
  const request = new RepeatedRequest(url, {}, 5_000);
  expect([await request.send(), await request.send()]).toEqual(['alive', 'alive']);
  expect(connections).toBe(1);
  server?.closeAllConnections();
  expect(await request.send()).toBe('alive');
  expect(connections).toBe(2);
});

test('tells a silent server from one that has ended', async () => {
  const url = await start(() => undefined);
  await expect(new RepeatedRequest(url, {}, 50).send()).rejects.toMatchObject({ name: 'TimeoutError' });
  server?.closeAllConnections();
  await new Promise((resolve) => server?.close(resolve));
  await expect(new RepeatedRequest(url, {}, 5_000).send()).rejects.toMatchObject({ code: 'ECONNREFUSED' });
});
