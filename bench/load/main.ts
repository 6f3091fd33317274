// Process of the load generator: it receives one plan, returns one result, and ends.
import { randomBytes } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { headerNamed, HttpConnection, type HttpRequest } from '#hosts/observe/http-connection.js';
import { Histogram } from '#protocols/histogram.js';
import type { LoadPlan, LoadResult } from './generate-load.js';

const warmUpMs = 500;
const answerTimeoutMs = 15_000;
/** Without this pause, a client would repeat a refused connection at full speed. */
const reconnectMs = 10;
/** Makes the idempotency keys differ from the keys of earlier runs. */
const keyPrefix = randomBytes(6).toString('hex');
const readFrom = headerNamed('x-read-from');

async function run(plan: LoadPlan): Promise<LoadResult> {
  const statuses: Record<string, number> = {};
  const servers: Record<string, number> = {};
  const histogram = new Histogram();
  let phase: 'warm-up' | 'measurement' | 'end' = 'warm-up';
  const runClient = async (index: number): Promise<void> => {
    const connection = new HttpConnection(new URL(`http://127.0.0.1:${plan.port}`), answerTimeoutMs);
    for (let count = 0; phase !== 'end'; count++) {
      const request = requestOf(plan, index, count);
      const sentAtMs = performance.now();
      const outcome = await connection.request(request);
      const status = outcome.kind === 'response' ? outcome.status : 'lost';
      statuses[status] = (statuses[status] ?? 0) + 1;
      if (outcome.kind === 'lost') await delay(reconnectMs);
      else if (phase === 'measurement' && status === (request.method === 'POST' ? 201 : 200)) {
        histogram.record((performance.now() - sentAtMs) * 1000);
        if (request.method === 'POST') continue;
        const server = readFrom(outcome.head) ?? 'not told';
        servers[server] = (servers[server] ?? 0) + 1;
      }
    }
    connection.close();
  };
  const running = Array.from({ length: plan.clients }, (_, index) => runClient(index));
  await delay(warmUpMs);
  const startedAtMs = performance.now();
  const cpuBefore = process.cpuUsage();
  phase = 'measurement';
  await delay(plan.seconds * 1000);
  phase = 'end';
  const measuredMs = performance.now() - startedAtMs;
  const { user, system } = process.cpuUsage(cpuBefore);
  await Promise.all(running);
  return {
    perSecond: (histogram.count / measuredMs) * 1000,
    p50Ms: histogram.quantileUs(0.5) / 1000,
    p99Ms: histogram.quantileUs(0.99) / 1000,
    statuses,
    servers,
    cpuShare: (user + system) / 1000 / measuredMs,
  };
}

function requestOf({ customers, bodies, headers }: LoadPlan, client: number, count: number): HttpRequest {
  const { token, path } = customers[client % customers.length] ?? { token: '', path: '/' };
  const common = { Authorization: `Bearer ${token}`, ...headers };
  if (bodies === undefined) return { method: 'GET', path, headers: common };
  return {
    method: 'POST',
    path,
    headers: {
      ...common,
      'Content-Type': 'application/json',
      'Idempotency-Key': `${keyPrefix}-${client}-${count}`,
    },
    body: bodies[Math.floor(Math.random() * bodies.length)] ?? '',
  };
}

process.once('message', (plan: LoadPlan) => {
  void run(plan).then((result) => process.send?.(result, () => process.exit(0)));
});
// The parent process has ended.
process.once('disconnect', () => process.exit(1));
