import { once } from 'node:events';
import { createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { afterEach, expect, test } from '@jest/globals';
import { EchoClient } from './echo-client.js';

let server: Server;
let client: EchoClient;

/** @param answer gets each message with its number, from 1 */
async function connectTo(answer: (socket: Socket, bytes: Buffer, message: number) => void): Promise<void> {
  let messages = 0;
  server = createServer((socket) => {
    socket.on('error', () => socket.destroy());
    socket.on('data', (bytes) => answer(socket, bytes, (messages += 1)));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  client = new EchoClient((server.address() as AddressInfo).port);
}

afterEach(() => {
  client.close();
  server.close();
});

test('each reply with a changed byte counts as wrong, and no other', async () => {
  let changed = 0;
  await connectTo((socket, bytes, message) => {
    if (message % 1_000 === 0) {
      changed += 1;
      bytes.writeUInt8(bytes.readUInt8(changed) ^ 1, changed);
    }
    socket.write(bytes);
  });
  expect(await client.open(20)).toMatchObject({ echoes: 20, wrong: 0, missing: 0 });
  let wrong = 0;
  while (changed < 3) {
    const count = await client.echo(20, 16);
    wrong += count.wrong;
    expect(count.missing).toBe(0);
  }
  expect(wrong).toBe(changed);
});

test('a reply in pieces is one echo, and a closed connection has no reply', async () => {
  await connectTo((socket, bytes, message) => {
    if (message > 1) socket.destroy();
    else for (const byte of bytes) socket.write(Buffer.of(byte));
  });
  expect(await client.open(1)).toMatchObject({ echoes: 1, wrong: 0, missing: 0 });
  expect(await client.echo(0, 1)).toMatchObject({ echoes: 0, wrong: 0, missing: 1 });
});
