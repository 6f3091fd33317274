import { once } from 'node:events';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { ConnectionWatch } from './connection-watch.js';

function message(type: string, body: string): Buffer {
  const bytes = Buffer.from(`${type}....${body}`, 'latin1');
  bytes.writeInt32BE(body.length + 4, 1);
  return bytes;
}
const passwordRequest = message('R', '\0\0\0\x0aSCRAM-SHA-256\0\0');
const rejection = (state: string, text = 'rejected') => message('E', `SFATAL\0C${state}\0M${text}\0\0`);

describe('a connection watch', () => {
  const server = createServer((socket) => {
    socket.on('error', () => undefined);
    // The client first asks for TLS, which this server does not offer.
    socket.once('data', () => {
      socket.write('N');
      socket.once('data', () => (reply === undefined ? server.emit('held', socket) : socket.write(reply)));
    });
  });
  /** The fake server's reply to a login. If undefined, the server never replies. */
  let reply: Buffer | undefined;
  let watch: ConnectionWatch;

  beforeEach(async () => {
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const { port } = server.address() as AddressInfo;
    watch = new ConnectionWatch({
      connectionString: `postgres://me@127.0.0.1:${port}/db`,
      maxFailedProbes: 1,
    });
  });
  afterEach(async () => {
    watch.reset();
    await once(server.close(), 'close');
  });

  async function refusesAfter(...replies: Buffer[]): Promise<boolean> {
    for (reply of replies) await watch.probe();
    return watch.isRefusing;
  }
  const thrice = (state: string) => Array.from({ length: 3 }, () => rejection(state));

  it('reports a smart shutdown, but not the recovery after a start', async () => {
    expect(await refusesAfter(...thrice('57P03'))).toBe(false);
    expect(await refusesAfter(passwordRequest, ...thrice('57P03'))).toBe(true);
    expect(await refusesAfter(passwordRequest)).toBe(false);
  });

  it('reports a smart shutdown that began before the first probe', async () => {
    const shuttingDown = rejection('57P03', 'the database system is shutting down');
    expect(await refusesAfter(shuttingDown, shuttingDown, shuttingDown)).toBe(true);
  });

  it('does not report a server with too many connections', async () => {
    expect(await refusesAfter(passwordRequest, ...thrice('53300'))).toBe(false);
  });

  it('reports a silent server, until it answers even an old probe', async () => {
    reply = undefined;
    const first = watch.probe();
    const [socket] = (await once(server, 'held')) as [Socket];
    void watch.probe();
    expect(watch.isRefusing).toBe(false);
    void watch.probe();
    expect(watch.isRefusing).toBe(true);
    socket.write(passwordRequest);
    await first;
    expect(watch.isRefusing).toBe(false);
  });
});
