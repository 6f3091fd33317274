import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { afterEach, expect, test } from '@jest/globals';
import { JavaException } from './errors.js';
import { toPlain } from './plain-value.js';
import { fromJavaClient, fromJavaServer } from './recorded-messages-for-test.js';
import { RmiClient } from './rmi-client.js';
import type { RmiEvent } from './rmi-events.js';
import { RmiServer } from './rmi-server.js';

const closing: (() => unknown)[] = [];

afterEach(async () => {
  for (const close of closing.splice(0).reverse()) await close();
});

const uidBytes = 14;
const addressBytes = 4 + 22 + 2;
const recordedId = fromJavaClient.sayHello.subarray(7, 29);

async function readBytes(socket: Socket, count: number): Promise<Buffer> {
  for (;;) {
    const bytes = socket.read(count) as Buffer | null;
    if (bytes !== null) return bytes;
    await once(socket, 'readable');
  }
}

/** Replaces the number of a result, which is different each time. */
function withoutUid(result: Buffer): string {
  return Buffer.concat([result.subarray(0, 8), result.subarray(8 + uidBytes)]).toString('hex');
}

test('the server replies to a recorded client of Java with the bytes of a Java server', async () => {
  const events: RmiEvent[] = [];
  const server = await RmiServer.listen({ onEvent: (event) => events.push(event) });
  closing.push(() => server.close());
  const zm = server.export('zm', ['HelloRmiDemo'], { 'String sayHello(User user)': () => 'success' });
  server.bind('zm', zm);
  const socket = connect(server.port, '127.0.0.1');
  closing.push(() => socket.destroy());

  socket.write(fromJavaClient.greeting);
  const accepted = await readBytes(socket, fromJavaServer.accepted.length);
  expect(accepted.subarray(0, -4)).toEqual(fromJavaServer.accepted.subarray(0, -4));

  socket.write(fromJavaClient.lookup);
  const stub = await readBytes(socket, fromJavaServer.stub.length);
  // Port and id of the object are those of this server.
  expect(withoutUid(stub.subarray(0, -addressBytes))).toBe(
    withoutUid(fromJavaServer.stub.subarray(0, -addressBytes)),
  );

  for (const call of [fromJavaClient.sayHello, fromJavaClient.sayHelloToSubclass]) {
    const own = Buffer.from(call);
    Buffer.from(zm.id, 'hex').copy(own, own.indexOf(recordedId));
    socket.write(own);
    const result = await readBytes(socket, fromJavaServer.success.length);
    expect(withoutUid(result)).toBe(withoutUid(fromJavaServer.success));
  }
  const users = events.flatMap((event) => (event.code === 'call' ? event.arguments.map(toPlain) : []));
  expect(users).toMatchObject([{ class: 'User', name: '张三' }, { class: 'Vip' }]);
});

/** Sends the recorded replies of a Java server. */
async function startRecordedServer(): Promise<number> {
  const server = createServer((socket) => {
    closing.push(() => socket.destroy());
    socket.on('data', (bytes) => {
      if (bytes.includes('JRMI')) return void socket.write(fromJavaServer.accepted);
      const reply = replyTo(bytes.toString('latin1'));
      if (reply !== undefined) socket.write(reply);
    });
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  closing.push(() => server.close());
  const { port } = server.address() as AddressInfo;
  const stub = Buffer.from(fromJavaServer.stub);
  stub.writeUInt32BE(port, stub.length - addressBytes);
  return port;

  function replyTo(text: string): Buffer | undefined {
    if (text.endsWith('nix')) return fromJavaServer.notBound;
    if (text.endsWith('zm')) return stub;
    if (text.includes('java.rmi.dgc.Lease')) return fromJavaServer.lease;
    return text.includes('User') ? fromJavaServer.success : undefined;
  }
}

test('the client calls a recorded server of Java', async () => {
  const port = await startRecordedServer();
  const client = new RmiClient();
  closing.push(() => client.close());
  const zm = await client.lookup(`//127.0.0.1:${port}/zm`);
  expect(zm.reference.interfaces).toEqual(['HelloRmiDemo']);
  expect(await zm.call('String sayHello(User user)', { name: '张三' })).toBe('success');
  const failure = client.lookup(`//127.0.0.1:${port}/nix`);
  await expect(failure).rejects.toThrow(JavaException);
  await expect(failure).rejects.toThrow('java.rmi.NotBoundException: nix');
});
