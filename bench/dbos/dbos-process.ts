// A process of the DBOS application: it takes orders until its parent ends.
import { createServer, type IncomingMessage } from 'node:http';
import { json } from 'node:stream/consumers';
import pg from 'pg';
import { v7 as newId } from 'uuid';
import { plannerSettings } from '#database/postgres/server-pool.js';
import { startupOptions } from '#database/postgres/session-settings.js';
import type { RecordedStatement } from '../limit/recording-sql.js';
import { loadDbos } from './dbos-sdk.js';
import { fillIn, type OrderInput } from './order-steps.js';

export interface DbosPlan {
  readonly port: number;
  readonly databaseUrl: string;
  readonly poolSize: number;
  /** DBOS recovers the workflows of a process by this name. */
  readonly name: string;
  readonly steps: readonly RecordedStatement[];
}

async function serve({ port, databaseUrl, poolSize, name, steps }: DbosPlan): Promise<void> {
  const dbos = loadDbos();
  const pool = new pg.Pool({
    connectionString: databaseUrl,
    max: poolSize,
    options: startupOptions(plannerSettings),
    idleTimeoutMillis: 0,
  });
  // DBOS may run a step twice, which the fence in each statement makes harmless.
  const placeOrder = dbos.registerWorkflow(
    async (order: OrderInput): Promise<void> => {
      for (const step of steps) {
        const run = async (): Promise<void> => {
          await pool.query({ ...step, values: fillIn(step.values, order) });
        };
        await dbos.runStep(run, { name: step.name });
      }
    },
    { name: 'placeOrder' },
  );
  dbos.setConfig({
    name: 'shop',
    systemDatabaseUrl: databaseUrl,
    systemDatabasePoolSize: poolSize,
    executorID: name,
    logLevel: 'warn',
  });
  await dbos.launch();

  const answer = async (request: IncomingMessage): Promise<OrderInput> => {
    const order = await readOrder(request);
    await dbos.withNextWorkflowID(`${order.account}/${order.key}`, () => placeOrder(order));
    return order;
  };
  const server = createServer((request, response) => {
    const send = (status: number, body: object): void => {
      response.statusCode = status;
      response.setHeader('content-type', 'application/json').end(JSON.stringify(body));
    };
    answer(request).then(
      (order) => send(201, order),
      (error: Error) => {
        console.error(error.message);
        send(500, {});
      },
    );
  });
  server.listen(port, '127.0.0.1', () => process.send?.('ready'));
}

/** The bearer token is the id of the account, and is not verified. */
async function readOrder(request: IncomingMessage): Promise<OrderInput> {
  const { items } = (await json(request)) as { items: [{ sku: string }] };
  return {
    id: newId(),
    account: String(request.headers.authorization).slice('Bearer '.length),
    key: String(request.headers['idempotency-key']),
    sku: items[0].sku,
  };
}

process.once('disconnect', () => process.exit(1));
await serve(JSON.parse(process.env['BENCH_PLAN'] ?? '') as DbosPlan);
