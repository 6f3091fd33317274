import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { expect, test } from '@jest/globals';
import { EchoClient } from '#labs/shared/echo/echo-client.js';
import { EchoServer } from '#labs/io/echo-server.js';
import type { ModelName } from '#labs/io/io-models.js';
import { findServer } from '#launcher/system/find-server.js';

const messages = 750;
const connections = 10;

/** The system calls of a server while it answers at least 750 messages. */
async function countCalls(
  model: ModelName,
  inFlight = connections,
): Promise<{ echoes: number; calls: Record<string, number> }> {
  const server = new EchoServer(model);
  try {
    const start = await server.start();
    if (start.kind === 'refused') throw new Error(JSON.stringify(start.refusal));
    const client = new EchoClient(start.port);
    await client.open(connections);
    const strace = spawn(findServer('strace'), ['-f', '-c', '-U', 'calls,name', '-p', String(server.pid)], {
      stdio: ['ignore', 'ignore', 'pipe'],
    });
    // It reports that it has attached to the threads.
    await once(strace.stderr, 'readable');
    const output = text(strace.stderr);
    let echoes = 0;
    while (echoes < messages) echoes += (await client.echo(50, inFlight)).echoes;
    strace.kill('SIGINT');
    const rows = [...(await output).matchAll(/^ *(\d+) (\w+)$/gm)];
    client.close();
    const calls = rows.map(([, count, name = '']) => [name, Number(count)] as const);
    return { echoes, calls: Object.fromEntries(calls) };
  } finally {
    server.kill();
  }
}

test('blocking threads call read for each message, and no selector', async () => {
  const { echoes, calls } = await countCalls('blocking');
  expect(calls['read']).toBeGreaterThanOrEqual(echoes - connections);
  expect(calls['epoll_pwait'] ?? 0).toBeLessThan(20);
}, 60_000);

test('busy polling reads far more often than there are messages', async () => {
  const { echoes, calls } = await countCalls('busy-poll', 1);
  expect(calls['read']).toBeGreaterThan(2 * echoes);
}, 60_000);

test.each([
  ['poll', /^p?poll$/],
  ['epoll', /^epoll_p?wait$/],
  ['node', /^epoll_p?wait$/],
] as const)(
  '%s waits with its own call, and reads only where it finds something',
  async (model, selector) => {
    const { echoes, calls } = await countCalls(model);
    // The event loop of Node also waits, with a call whose name can match too.
    const waits = Math.max(
      ...Object.entries(calls).map(([name, count]) => (selector.test(name) ? count : 0)),
    );
    expect(waits).toBeGreaterThan(echoes / connections / 2);
    expect(calls['read']).toBeGreaterThanOrEqual(echoes);
    expect(calls['read']).toBeLessThan(1.2 * echoes);
  },
  60_000,
);

test('io_uring neither reads nor writes: the system does', async () => {
  const { echoes, calls } = await countCalls('io_uring');
  expect(calls['io_uring_enter']).toBeGreaterThan(echoes / connections / 2);
  for (const name of ['read', 'write', 'recvfrom', 'sendto', 'epoll_wait'])
    expect(calls[name] ?? 0).toBeLessThan(10);
}, 60_000);
