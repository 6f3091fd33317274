import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import { findFreePorts } from '#launcher/system/ports.js';
import { openStateFolder } from '#launcher/state/state-folder.js';
import { planTcpProxy } from '#launcher/servers/tcp-proxy/plan-tcp-proxy.js';
import { TcpProxyClient } from '#launcher/servers/tcp-proxy/tcp-proxy-client.js';
import { ServerForTest } from './server-for-test.js';
import { newTempFolder } from '../../support/run/temp-folder.js';

jest.setTimeout(60_000);
const ttlMs = 50_000;

/** The process that the launcher starts with `up --network-faults`, and a server that returns each byte. */
describe('the process tcp-proxy', () => {
  const folder = newTempFolder();
  const sockets: Socket[] = [];
  let echo: Server;
  let server: ServerForTest;
  let client: TcpProxyClient;
  let controlPort = 0;
  let clients = 0;

  beforeAll(async () => {
    echo = createServer((socket) => socket.on('error', () => undefined).pipe(socket));
    await new Promise<void>((resolve) => void echo.listen(0, '127.0.0.1', resolve));
    const state = openStateFolder(folder);
    const { port } = echo.address() as AddressInfo;
    const [one = 0, other = 0, control = 0] = await findFreePorts(3);
    [clients, controlPort] = [one, control];
    const members = [{ name: 'postgres-1', port, proxyPorts: { clients: one, replication: other } }];
    server = new ServerForTest(planTcpProxy({ state, members, store: [], controlPort }));
    await server.start();
    client = new TcpProxyClient(controlPort, readFileSync(state.adminTokenPath, 'utf8').trim());
  });

  afterAll(async () => {
    for (const socket of sockets) socket.destroy();
    await server.kill();
    echo.close();
  });

  test('requires the admin token', async () => {
    const proxies = `http://127.0.0.1:${controlPort}/proxies`;
    expect((await fetch(proxies)).status).toBe(401);
    expect((await fetch(proxies, { headers: { authorization: 'Bearer guessed' } })).status).toBe(401);
  });

  test('disconnects a server from clients and replicas, and connects it again', async () => {
    await client.isolate('postgres-1', 'cut', ttlMs);
    expect((await client.list()).map(({ name, state }) => [name, state])).toEqual([
      ['clients->postgres-1', 'cut'],
      ['replication->postgres-1', 'cut'],
    ]);
    const socket = connect({ host: '127.0.0.1', port: clients });
    sockets.push(socket);
    socket.write('hello');
    const answered = once(socket, 'data');
    await client.openAll();
    expect(String((await answered)[0])).toBe('hello');
  });

  test.each([
    ['an unknown server', 'postgres-9', 1_000],
    ['a duration of 0', 'postgres-1', 0],
    ['a duration of a day', 'postgres-1', 86_400_000],
  ])('rejects %s', async (_, member, badTtlMs) => {
    await expect(client.set('clients', member, 'cut', badTtlMs)).rejects.toThrow('The TCP proxy rejects');
  });
});
