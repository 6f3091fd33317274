import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import { connect, type AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { expect, it } from '@jest/globals';
import { awaitBody } from './await-body.js';
import { bodyLimitBytes } from './json-body.js';

const largest = 'x'.repeat(bodyLimitBytes);

it.each([
  ['a length', 'Content-Length: 2\r\n\r\n{', '}', '{}'],
  ['an empty chunked body', 'Transfer-Encoding: chunked\r\n\r\n', '0\r\n\r\n', ''],
  ['the largest body', `Transfer-Encoding: chunked\r\n\r\n10000\r\n${largest}\r\n`, '0\r\n\r\n', largest],
])('waits for the end of a request with %s, and leaves the body unread', async (_, start, rest, body) => {
  await using server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const client = connect((server.address() as AddressInfo).port, '127.0.0.1');
  try {
    const arrived = Promise.withResolvers<boolean>();
    server.on('request', (one) => awaitBody(one, () => arrived.resolve(one.complete)));
    client.write(`POST / HTTP/1.1\r\nHost: shop\r\n${start}`);
    const [request] = (await once(server, 'request')) as [IncomingMessage];
    client.write(rest);
    expect(await arrived.promise).toBe(true);
    expect(await text(request)).toBe(body);
  } finally {
    client.destroy();
  }
});
