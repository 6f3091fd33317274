import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { ResponseReader, type ResponseHead } from './response-reader.js';

const response = (status: number, body: string, more = ''): Buffer =>
  Buffer.from(
    `HTTP/1.1 ${status} X\r\nServer: nginx\r\nContent-Length: ${Buffer.byteLength(body)}\r\n${more}\r\n${body}`,
  );

test('a response is parsed for any division into packets', async () => {
  const bytes = response(409, '{"title":"Übergröße","detail":"\r\n\r\n"}', 'X-Served-By: order-2\r\n');
  await fc.assert(
    fc.property(fc.uniqueArray(fc.integer({ min: 1, max: bytes.length - 1 }), { maxLength: 5 }), (places) => {
      const reader = new ResponseReader();
      const cuts = [0, ...places.sort((left, right) => left - right), bytes.length];
      const heads: (ResponseHead | undefined)[] = cuts
        .slice(1)
        .map((end, index) => reader.push(bytes.subarray(cuts[index], end)));
      expect(heads.pop()).toEqual({ status: 409, closes: false, servedBy: 'order-2', retryAfterMs: 0 });
      expect(heads.every((head) => head === undefined)).toBe(true);
    }),
  );
});

test('consecutive responses are parsed, with header names in any case', () => {
  const reader = new ResponseReader();
  expect(reader.push(response(201, '{}'))?.status).toBe(201);
  const second = Buffer.from('HTTP/1.1 202 Accepted\r\ncontent-length: 0\r\nconnection: close\r\n\r\n');
  expect(reader.push(second)).toEqual({ status: 202, closes: true, servedBy: '', retryAfterMs: 0 });
});

test('a rejection says how long to wait', () => {
  const reader = new ResponseReader();
  const wait = 'Retry-After: 2\r\n';
  expect(reader.push(response(503, '{}', wait))?.retryAfterMs).toBe(2_000);
  expect(reader.push(response(202, '{}', wait))?.retryAfterMs).toBe(0);
});

test('an invalid response causes an error', () => {
  expect(() => new ResponseReader().push(Buffer.concat([response(200, 'a'), Buffer.from('b')]))).toThrow(
    /More data than one response/,
  );
  expect(() =>
    new ResponseReader().push(Buffer.from('HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\nxyz\r\n')),
  ).toThrow(/Invalid size of a chunk/);
});

test('a chunked response is parsed for any division into packets', async () => {
  const bytes = Buffer.from(
    'HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n4;a=b\r\n\r\n0\r\r\nA\r\n0123456789\r\n0\r\nX-Sum: 1\r\n\r\n',
  );
  await fc.assert(
    fc.property(fc.uniqueArray(fc.integer({ min: 1, max: bytes.length - 1 }), { maxLength: 5 }), (places) => {
      const reader = new ResponseReader();
      const cuts = [0, ...places.sort((left, right) => left - right), bytes.length];
      const heads = cuts.slice(1).map((end, index) => reader.push(bytes.subarray(cuts[index], end)));
      expect(heads.pop()?.status).toBe(200);
      expect(heads.every((head) => head === undefined)).toBe(true);
    }),
  );
});

test('the reader reports whether a part of a response has arrived', () => {
  const reader = new ResponseReader();
  expect(reader.hasBegun).toBe(false);
  reader.push(Buffer.from('HTTP/1.1 2'));
  expect(reader.hasBegun).toBe(true);
  reader.push(Buffer.from('04 No Content\r\n\r\n'));
  expect(reader.hasBegun).toBe(false);
});

const ok = 'HTTP/1.1 200 OK\r\n';

test.each<[string, Partial<ResponseHead>]>([
  [
    `HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 103 Early Hints\r\nLink: </a>\r\n\r\n${ok}Content-Length: 1\r\n\r\na`,
    { status: 200 },
  ],
  ['HTTP/1.1 304 Not Modified\r\nContent-Length: 50\r\n\r\n', { status: 304, closes: false }],
  ['HTTP/1.1 204\r\nTransfer-Encoding: chunked\r\n\r\n', { status: 204 }],
  [`${ok}Content-Length: 1\r\nTransfer-Encoding: gzip, Chunked\r\n\r\n1\r\na\r\n0\r\n\r\n`, { closes: true }],
  [`${ok}Content-Length:\t2\r\nContent-Length: 2 \r\n\r\nab`, { closes: false }],
  [`${ok}Connection: TE,\r\n close\r\nContent-Length: 0\r\n\r\n`, { closes: true }],
  [`${ok}Set-Cookie: ${'a'.repeat(800)}\r\nContent-Length: 0\r\n\r\n`, { status: 200 }],
  ['HTTP/1.0 200 OK\nContent-Length: 4\n\n\r\n\r\n', { closes: true }],
  ['HTTP/1.0 200 OK\r\nConnection: Keep-Alive\r\nContent-Length: 0\r\n\r\n', { closes: false }],
  [
    response(503, '', 'Retry-After: Fri, 31 Dec 2999 23:59:59 GMT\r\n').toString(),
    { retryAfterMs: 86_400_000 },
  ],
  [response(409, '{"code":"out-of-stock"}').toString(), { code: 'out-of-stock' }],
])('response %# of RFC 9112 is read in one packet, and byte by byte', (text, expected) => {
  expect(new ResponseReader().push(Buffer.from(text))).toMatchObject(expected);
  const reader = new ResponseReader();
  const heads = [...Buffer.from(text)].map((byte) => reader.push(Buffer.of(byte)));
  expect(heads.pop()).toMatchObject(expected);
  expect(heads.filter(Boolean)).toEqual([]);
});

test.each([
  ['', 200],
  ['Transfer-Encoding: gzip\r\n', 200],
  ['Content-Length: 9\r\n', undefined],
  ['Transfer-Encoding: chunked\r\n', undefined],
])('the end of the connection after %j gives the status %s', (field, status) => {
  const reader = new ResponseReader();
  expect(reader.push(Buffer.from(`${ok}${field}\r\n1\r\na`))).toBeUndefined();
  expect(reader.end()?.status).toBe(status);
});

test.each([
  ['no status line', 'RTSP/1.0 200 OK\r\nContent-Length: 0\r\n\r\n'],
  ['Invalid Content-Length', `${ok}Content-Length: 1\r\nContent-Length: 2\r\n\r\na`],
  ['Invalid Content-Length', `${ok}Content-Length: 1x\r\n\r\na`],
  ['Invalid size', `${ok}Transfer-Encoding: chunked\r\n\r\n-5\r\na`],
  ['longer than its size', `${ok}Transfer-Encoding: chunked\r\n\r\n1\r\nab\r\n`],
  ['too long', ok + 'a'.repeat(300_000)],
])('a response is refused: %s', (message, text) => {
  expect(() => new ResponseReader().push(Buffer.from(text))).toThrow(message);
});
