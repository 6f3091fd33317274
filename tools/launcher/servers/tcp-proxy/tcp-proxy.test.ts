import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from '@jest/globals';

import { waitFor } from '#client/wait-for.js';
import { findFreePorts } from '../../system/ports.js';
import { TcpProxy } from './tcp-proxy.js';

const long = 60_000;
const timeoutMs = 20_000;

/** Real connections through a proxy to a server that returns each byte. */
describe('TcpProxy', () => {
  let echo: Server;
  let proxy: TcpProxy;
  let port: number;
  const sockets: Socket[] = [];

  beforeAll(async () => {
    echo = createServer((socket) => {
      socket.on('error', () => undefined);
      socket.pipe(socket);
    });
    await new Promise<void>((resolve) => void echo.listen(0, '127.0.0.1', resolve));
    [port = 0] = await findFreePorts(1);
    const { port: targetPort } = echo.address() as AddressInfo;
    proxy = new TcpProxy({ name: 'clients->postgres-1', listenPort: port, targetPort });
    await proxy.listen();
  });

  beforeEach(() => proxy.set('open', 0));

  afterAll(async () => {
    for (const socket of sockets) socket.destroy();
    await proxy.close();
    echo.close();
  });

  const open = async (): Promise<Socket> => {
    const socket = connect({ host: '127.0.0.1', port });
    sockets.push(socket);
    socket.on('error', () => undefined);
    await once(socket, 'connect');
    return socket;
  };
  const answer = async (socket: Socket): Promise<string> => String((await once(socket, 'data'))[0]);

  test('forwards bytes in both directions while it is open', async () => {
    const socket = await open();
    socket.write('hello');
    expect(await answer(socket)).toBe('hello');
  });

  test('forwards the end of a connection', async () => {
    const socket = await open();
    socket.end('bye');
    expect(await answer(socket)).toBe('bye');
    await once(socket, 'close');
  });

  test('delays all data of old and new connections while it is cut, and opens after the given time', async () => {
    const socket = await open();
    await proxy.set('cut', long);
    socket.write('held');
    const late = await open();
    late.write('late');
    const first = Promise.race([answer(socket), answer(late)]);
    // A later round trip without the proxy shows that there was enough time for a response.
    expect(await Promise.race([first, reachesNobody()])).toBe('nothing');
    expect(proxy.status()).toMatchObject({ name: 'clients->postgres-1', state: 'cut' });
    const answers = Promise.all([answer(socket), answer(late)]);
    await proxy.set('cut', 1);
    expect(await answers).toEqual(['held', 'late']);
    expect(proxy.status()).toEqual({ name: 'clients->postgres-1', state: 'open', leftMs: null });
  });

  test('holds the bytes of a link until the last fault that breaks it has ended', async () => {
    const socket = await open();
    const cut = { process: 'postgres-1', from: ['nginx'], delayMs: undefined, hasActed: false };
    const elsewhere = { ...cut, from: ['order-1'] };
    proxy.disturb([{ ...cut }, cut, elsewhere]);
    proxy.disturb([cut, elsewhere]);
    socket.write('held');
    const answered = answer(socket);
    expect(await Promise.race([answered, reachesNobody()])).toBe('nothing');
    proxy.disturb([elsewhere]);
    expect(await answered).toBe('held');
    expect([cut.hasActed, elsewhere.hasActed]).toEqual([true, false]);
  });

  test('delays only the named link, so that its round trip grows by the delay', async () => {
    const socket = await open();
    const link = { process: 'postgres-1', from: ['nginx'], delayMs: 100, hasActed: false };
    const elsewhere = { ...link, from: ['order-1'], delayMs: long };
    proxy.disturb([link, elsewhere]);
    const sentAtMs = performance.now();
    socket.write('slow');
    expect(await answer(socket)).toBe('slow');
    expect(performance.now() - sentAtMs).toBeGreaterThanOrEqual(100);
    expect([link.hasActed, elsewhere.hasActed]).toEqual([true, false]);
  });

  test('resets connections and refuses new ones in the state refused', async () => {
    const socket = await open();
    // The connection ends with an error, which would reject once().
    const closed = new Promise((resolve) => void socket.once('close', resolve));
    await proxy.set('refused', long);
    await closed;
    const refused = connect({ host: '127.0.0.1', port });
    const [error] = (await once(refused, 'error')) as [NodeJS.ErrnoException];
    expect(error.code).toBe('ECONNREFUSED');
    await proxy.set('refused', 1);
    await waitFor(() => proxy.status().state === 'open', { timeoutMs });
    const again = await waitFor(() => open().catch(() => undefined), { timeoutMs });
    again?.write('back');
    expect(again && (await answer(again))).toBe('back');
  });

  /** Resolves after a round trip to the server without the proxy. */
  async function reachesNobody(): Promise<string> {
    const { port: targetPort } = echo.address() as AddressInfo;
    const direct = connect({ host: '127.0.0.1', port: targetPort });
    sockets.push(direct);
    direct.write('direct');
    await once(direct, 'data');
    return 'nothing';
  }
});
