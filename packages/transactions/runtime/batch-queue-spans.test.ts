import { expect, test } from '@jest/globals';
import { pino } from 'pino';
import { runInScope } from '#service-kit/logging/correlation.js';
import { Metrics } from '#service-kit/metrics/metrics.js';
import { CollectorForTest } from '#service-kit/spans/collector-for-test.js';
import { startSdkTracer, traceIdOf } from '#service-kit/spans/sdk-tracer.js';
import { traceStatements } from '#service-kit/spans/statement-spans.js';
import { setTracer } from '#service-kit/spans/tracer.js';
import { BatchQueue } from './batch-queue.js';

test('the statement of a batch is in the traces of its items, and in no other', async () => {
  const collector = new CollectorForTest();
  await collector.start();
  const tracer = startSdkTracer(
    { url: `${collector.url}/v1/traces`, protocol: 'http/json' },
    { service: 'order', name: 'order-1', version: '1', consoleUrl: 'http://localhost:8090' },
    pino({ level: 'silent' }),
  );
  setTracer(tracer);
  const metrics = new Metrics({ service: 'order', process: 'order-1' });
  traceStatements(metrics);
  const request = (id: string) => tracer.start({ name: 'request', kind: 'server' }, id, {});
  const work = (ids: readonly string[]): Promise<readonly string[]> => {
    metrics.sql.startTimer({ statement: ids.join('+') })({ outcome: 'success' });
    return Promise.resolve(ids);
  };
  const queue = new BatchQueue(work, { maxItems: 2, maxConcurrent: 1, divide: () => undefined });
  await Promise.all(
    ['a', 'b', 'c'].map((id) => runInScope({ correlationId: id, span: request(id) }, () => queue.add(id))),
  );
  await work(['without a request']);
  await tracer.close();
  collector.stop();
  expect(collector.spans).toMatchObject([
    { name: 'a+b', traceId: traceIdOf('a') },
    { name: 'a+b', traceId: traceIdOf('b') },
    { name: 'c', traceId: traceIdOf('c') },
  ]);
});
