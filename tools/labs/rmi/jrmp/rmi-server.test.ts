import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { afterEach, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { waitUntil } from '../../../../tests/system/e2e/wait-until.js';
import { toPlain } from './plain-value.js';
import { fromJavaClient } from './recorded-messages-for-test.js';
import { stubOf } from './remote-reference.js';
import { RmiClient } from './rmi-client.js';
import type { RmiEvent } from './rmi-events.js';
import { RmiServer, type RmiServerOptions } from './rmi-server.js';

const closing: (() => unknown)[] = [];

afterEach(async () => {
  for (const close of closing.splice(0).reverse()) await close();
});

/** A server with the object `echo`, and its events. */
async function startServer(
  options: RmiServerOptions = {},
): Promise<{ server: RmiServer; events: RmiEvent[] }> {
  const events: RmiEvent[] = [];
  const server = await RmiServer.listen({ ...options, onEvent: (event) => events.push(event) });
  closing.push(() => server.close());
  const echo = server.export('echo', ['Echo'], {
    'Object echo(Object value)': ([value]) => value,
    'String repeat(int times)': ([times]) => 'x'.repeat(times as number),
    'long add(int one, long other)': ([one, other]) => BigInt(one as number) + (other as bigint),
    'void fail(String text)': ([text]) => {
      throw new Error(JSON.stringify(text));
    },
  });
  server.bind('echo', echo);
  return { server, events };
}

function newClient(leaseMs?: number): RmiClient {
  const client = new RmiClient({ ...(leaseMs === undefined ? {} : { leaseMs }) });
  closing.push(() => client.close());
  return client;
}

test('values keep their types in both directions', async () => {
  const { server } = await startServer();
  const echo = await newClient().lookup(`//127.0.0.1:${server.port}/echo`);
  const echoed = async (value: Parameters<typeof echo.call>[1]): Promise<unknown> =>
    toPlain(await echo.call('Object echo(Object value)', value));
  expect(await echoed('张三 \0 😀')).toBe('张三 \0 😀');
  expect(await echoed('x'.repeat(70_000))).toHaveLength(70_000);
  expect(await echoed([1, 2.5, true, null, 'a', 5n])).toEqual([1, 2.5, true, null, 'a', 5]);
  expect(await echo.call('long add(int one, long other)', -1, 2n ** 62n)).toBe(2n ** 62n - 1n);
  await expect(echo.call('long add(int one, long other)', 2 ** 31, 1)).rejects.toThrow(
    'does not fit the type int',
  );
  await expect(echo.call('void fail(String text)', 'no')).rejects.toThrow('java.lang.RuntimeException: "no"');
  await expect(echo.call('void other()')).rejects.toThrow('java.rmi.UnmarshalException: echo has no method');
});

test('the server calls an object of the client', async () => {
  const { server } = await startServer();
  const caller = newClient();
  const room = server.export('room', ['Room'], {
    'int join(Listener listener, int times)': async ([listener, times], { callerHost }) => {
      const remote = await caller.open(listener, callerHost);
      await remote.call('void heard(String text)', 'hello');
      await remote.release();
      return 42 + (times as number);
    },
  });
  server.bind('room', room);
  const { server: own } = await startServer();
  const heard: unknown[] = [];
  const listener = own.export('listener', ['Listener'], {
    'void heard(String text)': ([text]) => {
      heard.push(text);
      return null;
    },
  });
  const remote = await newClient().lookup(`//127.0.0.1:${server.port}/room`);
  // The client has chosen the host: the server calls the address of its caller.
  const stub = stubOf({ ...listener, host: '192.0.2.1' });
  expect(await remote.call('int join(Listener listener, int times)', stub, 3)).toBe(45);
  expect(heard).toEqual(['hello']);
  expect(own.countHolders(listener)).toBe(0);
});

test('a reference is held while its client renews it, and released after the client has disappeared', async () => {
  const { server, events } = await startServer({ maxLeaseMs: 200 });
  const present = newClient();
  await present.lookup(`//127.0.0.1:${server.port}/echo`);
  const disappeared = new RmiClient();
  await disappeared.lookup(`//127.0.0.1:${server.port}/echo`);
  expect(server.listLeases()).toHaveLength(2);
  disappeared.close();
  await eventually(() => events.some(({ code }) => code === 'expired'));
  expect(events.filter(({ code }) => code === 'expired')).toEqual([
    { code: 'expired', client: disappeared.id, objects: ['echo'] },
  ]);
  expect(server.listLeases().map(({ client }) => client)).toEqual([present.id]);
});

test('a server at all addresses names the one by which the client has reached it', async () => {
  const { server } = await startServer({ publicHost: '0.0.0.0' });
  const echo = await newClient().lookup(`//127.0.0.1:${server.port}/echo`);
  expect(echo.reference.host).toBe('127.0.0.1');
});

test('other processes bind names only if an option allows it, and only to remote objects', async () => {
  const { server } = await startServer();
  const { server: open } = await startServer({ allowBind: true });
  const object = server.export('own', ['Echo'], {});
  const bind = (port: number, value: Parameters<RmiClient['bind']>[1]): Promise<void> =>
    newClient().bind(`//127.0.0.1:${port}/own`, value);
  await expect(bind(server.port, object)).rejects.toThrow('java.rmi.AccessException');
  await bind(open.port, object);
  // The registry holds the object, as long as its name is bound.
  expect(server.countHolders(object)).toBe(1);
  expect(await newClient().list(`//127.0.0.1:${open.port}/`)).toEqual(['echo', 'own']);
});

test.each([
  ['a request of HTTP', Buffer.from('GET / HTTP/1.1\r\nHost: localhost\r\n\r\n')],
  ['an unknown message', Buffer.concat([fromJavaClient.greeting, Buffer.alloc(15), Buffer.of(0x99)])],
  [
    'a call of an unknown object',
    Buffer.concat([fromJavaClient.greeting, fromJavaClient.lookup.subarray(0, 15), fromJavaClient.sayHello]),
  ],
  [
    'a name of 2 GB',
    Buffer.concat([
      fromJavaClient.greeting,
      fromJavaClient.lookup.subarray(0, -5),
      Buffer.from('7c000000007fffffff', 'hex'),
    ]),
  ],
])('%s ends its connection, and no other', async (_name, bytes) => {
  const { server, events } = await startServer();
  const echo = await newClient().lookup(`//127.0.0.1:${server.port}/echo`);
  const socket = await send(server, bytes);
  await once(socket, 'close');
  expect(events.at(-1)).toMatchObject({ code: 'rejected', reason: expect.stringMatching(/\w/) });
  expect(await echo.call('Object echo(Object value)', 'still here')).toBe('still here');
});

test('whatever a client sends, others are served', async () => {
  const { server } = await startServer();
  const echo = await newClient().lookup(`//127.0.0.1:${server.port}/echo`);
  const { greeting, lookup, dirty, sayHelloToSubclass } = fromJavaClient;
  const stream = Buffer.concat([greeting, lookup, dirty.subarray(15), sayHelloToSubclass]);
  const changes = fc.array(fc.tuple(fc.nat(stream.length - 1), fc.nat(255)), { maxLength: 6 });
  const property = fc.property(changes, fc.nat(stream.length), async (changed, length) => {
    const bytes = Buffer.from(stream);
    for (const [at, byte] of changed) bytes[at] = byte;
    const socket = await send(server, bytes.subarray(0, length));
    socket.end();
    await once(socket, 'close');
    expect(await echo.call('Object echo(Object value)', 'still here')).toBe('still here');
  });
  await fc.assert(property, { numRuns: 100 });
});

test('the calls of a client that never reads wait, and others are served', async () => {
  const { server, events } = await startServer();
  const sent: Buffer[] = [];
  const client = new RmiClient({ onMessage: ({ isSent, bytes }) => void (isSent && sent.push(bytes)) });
  closing.push(() => client.close());
  const echo = await client.lookup(`//127.0.0.1:${server.port}/echo`);
  const repeat = (): Promise<unknown> => echo.call('String repeat(int times)', 100_000);
  await repeat();
  const call = sent.at(-1) ?? Buffer.alloc(0);
  const silent = await send(server, fromJavaClient.greeting);
  silent.pause();
  // Results of 1 GB.
  const calls = Array.from({ length: 10_000 }, () => call);
  silent.write(Buffer.concat([fromJavaClient.lookup.subarray(0, 15), ...calls]));
  const seen: number[] = [];
  await eventually(() => {
    seen.push(events.length);
    return seen.length > 20 && seen.at(-20) === events.length;
  });
  expect(events.length).toBeGreaterThan(2);
  expect(events.length).toBeLessThan(1_000);
  expect(await repeat()).toHaveLength(100_000);
});

test('a client that disconnects within a message leaves nothing behind', async () => {
  const { server, events } = await startServer();
  const conversation = Buffer.concat([fromJavaClient.greeting, fromJavaClient.lookup]);
  for (let length = 0; length < conversation.length; length += 3) {
    const socket = await send(server, conversation.subarray(0, length));
    socket.end();
    await once(socket, 'close');
  }
  expect(events).toEqual([]);
  expect(await newClient().list(`//127.0.0.1:${server.port}/`)).toEqual(['echo']);
});

test('unfinished messages of many connections have a common limit', async () => {
  const { server, events } = await startServer();
  const name = Buffer.concat([Buffer.from('7c00000000000f0000', 'hex'), Buffer.alloc(900_000, 0x61)]);
  const bytes = Buffer.concat([fromJavaClient.greeting, fromJavaClient.lookup.subarray(0, -5), name]);
  for (let index = 0; index < 12; index++) await send(server, bytes);
  await eventually(() => events.length > 0);
  expect(events[0]).toMatchObject({ reason: expect.stringContaining('too many long messages') });
  expect(await newClient().list(`//127.0.0.1:${server.port}/`)).toEqual(['echo']);
});

/** Discards the replies. */
async function send(server: RmiServer, bytes: Buffer): Promise<Socket> {
  const socket = connect(server.port, '127.0.0.1');
  socket.on('error', () => {}).resume();
  closing.push(() => socket.destroy());
  await once(socket, 'connect');
  socket.write(bytes);
  return socket;
}

async function eventually(condition: () => boolean): Promise<void> {
  await waitUntil('the condition', 60_000, () => condition() || undefined);
}
