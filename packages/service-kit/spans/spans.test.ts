import { setImmediate as nextTurn } from 'node:timers/promises';
import { promisify } from 'node:util';
import { Server, ServerCredentials, type handleUnaryCall } from '@grpc/grpc-js';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { pino } from 'pino';
import type { What } from '#protocols/trace/protocol-event.js';
import type { TracingConfig } from '../config/tracing-config.js';
import { runInScope } from '../logging/correlation.js';
import type { Span, TraceHeaders } from '../logging/span.js';
import { Metrics } from '../metrics/metrics.js';
import { CollectorForTest } from './collector-for-test.js';
import { startSdkTracer } from './sdk-tracer.js';
import { traceStatements } from './statement-spans.js';
import { setTracer, type Tracer } from './tracer.js';

const correlationId = '0198c2f0-1111-7222-8333-444455556666';
const traceId = correlationId.replaceAll('-', '');
const gid = '0198c2f0-aaaa-7bbb-8ccc-ddddeeeeffff';
const metrics = new Metrics({ service: 'order', process: 'order-1' });
traceStatements(metrics);

let collector: CollectorForTest;
let tracer: Tracer;

function start(config: Partial<TracingConfig> = {}): void {
  tracer = startSdkTracer(
    { url: `${collector.url}/v1/traces`, protocol: 'http/json', ...config },
    { service: 'order', name: 'order-1', version: '1', consoleUrl: 'http://localhost:8090' },
    pino({ level: 'silent' }),
  );
  setTracer(tracer);
}

const request = (from: TraceHeaders = {}, id = correlationId): Span =>
  tracer.start({ name: 'request', kind: 'server' }, id, from);
const note = (what: What): void =>
  tracer.transactions.noteEvent({ gid, process: 'order-1', atUs: 1, what }, correlationId);

beforeEach(async () => {
  collector = new CollectorForTest();
  await collector.start();
  start();
});
afterEach(() => collector.stop());

test.each([undefined, 'nonsense', `00-${'0'.repeat(32)}-${'1'.repeat(16)}-01`])(
  'the correlation id names the trace of a request with the traceparent %s',
  async (traceparent) => {
    request({ traceparent }).end('success');
    await tracer.close();
    expect(collector.spans).toMatchObject([{ traceId, attributes: { 'service.instance.id': 'order-1' } }]);
    expect(collector.spans[0]?.parentSpanId).toBeUndefined();
  },
);

test("a caller's decision against sampling is kept and passed on", async () => {
  const span = request({ traceparent: `00-${'a'.repeat(32)}-${'1'.repeat(16)}-00` });
  expect(span.headers().traceparent).toMatch(/^00-a{32}-\w{16}-00$/);
  span.end('success');
  await tracer.close();
  expect(collector.spans).toEqual([]);
});

test('only a failure has the status ERROR', async () => {
  for (const outcome of ['success', 'failure', 'timeout'] as const) request().end(outcome);
  await tracer.close();
  const statuses = collector.spans.map(({ attributes, status }) => [
    attributes['tristate.outcome'],
    status.code,
  ]);
  expect(Object.fromEntries(statuses)).toEqual({ success: 0, failure: 2, timeout: 0 });
});

test('a response with 4xx is a failure, but no error of the server', async () => {
  for (const status of [404, 503]) request().end('failure', { 'http.response.status_code': status });
  await tracer.close();
  expect(collector.spans.map(({ status }) => status.code)).toEqual([0, 2]);
});

test('the spans of an order link to its diagram', async () => {
  const span = request();
  runInScope({ correlationId, span }, () => note({ kind: 'began', protocol: 'local' }));
  note({ kind: 'ended', outcome: 'committed' });
  span.end('success');
  await tracer.close();
  const attributes = { 'tristate.order': gid, 'tristate.diagram': `http://localhost:8090/orders/${gid}` };
  expect(collector.spans).toMatchObject([
    { name: 'transaction', parentSpanId: span.ids.spanId, attributes },
    { name: 'request', attributes },
  ]);
});

test('a coordinator that takes over continues the trace', async () => {
  note({ kind: 'took-over', term: 2, records: ['begin'] });
  tracer.transactions.startMessage({ gid, branch: 0, phase: 'abort', attempt: 2 }, 'inventory-1');
  note({ kind: 'received', message: 'abort: done', branch: 0, from: 'inventory-1', sentAtUs: 1 });
  note({ kind: 'ended', outcome: 'aborted coordinator-restarted' });
  await tracer.close();
  expect(collector.spans).toMatchObject([
    { traceId, name: 'abort', attributes: { 'tristate.outcome': 'success' } },
    { traceId, name: 'transaction', attributes: { 'tristate.outcome': 'failure' } },
  ]);
});

test('while the collector hangs, the process keeps one batch and one queue of spans', async () => {
  let answer = (): void => undefined;
  collector.answering = new Promise((resolve) => (answer = resolve));
  for (let round = 0; round < 20; round += 1) {
    for (let count = 0; count < 1_000; count += 1) request().end('success');
    await nextTurn();
  }
  answer();
  while (collector.spans.length < 512 + 4_096) await nextTurn();
  await tracer.close();
  expect(collector.spans.length).toBe(512 + 4_096);
});

test('spans can be sent as protobuf', async () => {
  start({ protocol: 'http/protobuf' });
  request().end('success');
  await tracer.close();
  expect(collector.requests).toMatchObject([
    { path: '/v1/traces', headers: { 'content-type': 'application/x-protobuf' } },
  ]);
  expect(collector.requests[0]?.body.toString('hex')).toContain(traceId);
});

test('spans can be sent over gRPC', async () => {
  const server = new Server();
  const received = new Promise<Buffer>((resolve) => {
    const handle: handleUnaryCall<Buffer, Buffer> = (call, reply) => {
      resolve(call.request);
      reply(null, Buffer.alloc(0));
    };
    const raw = (bytes: Buffer): Buffer => bytes;
    server.register('/opentelemetry.proto.collector.trace.v1.TraceService/Export', handle, raw, raw, 'unary');
  });
  try {
    const port = await promisify(server.bindAsync.bind(server))(
      '127.0.0.1:0',
      ServerCredentials.createInsecure(),
    );
    start({ protocol: 'grpc', url: `http://127.0.0.1:${port}` });
    request().end('success');
    await tracer.close();
    expect((await received).toString('hex')).toContain(traceId);
  } finally {
    server.forceShutdown();
  }
});
