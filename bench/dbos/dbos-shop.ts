import cluster, { type Worker } from 'node:cluster';
import { join } from 'node:path';
import pg from 'pg';
import { Failure } from '#client/failure.js';
import type { LimitDatabase } from '../limit/limit-database.js';
import { accountIds, priceMinor, productCount, skuOf } from '../limit/order-script.js';
import { generateLoad, ordersOf, type LoadResult } from '../load/generate-load.js';
import type { DbosPlan } from './dbos-process.js';
import { recordSteps } from './order-steps.js';

/** The order as a DBOS application: processes that share one port, on the database that has the schemas of all services. */
export class DbosShop {
  private readonly workers: Worker[] = [];
  private readonly databaseUrl: string;
  private confirmed = 0;

  constructor(
    private readonly port: number,
    { url, password }: LimitDatabase,
  ) {
    this.databaseUrl = Object.assign(new URL(url), { password }).href;
  }

  async start(processes: number, poolSize: number): Promise<void> {
    const { port, databaseUrl } = this;
    const steps = await recordSteps();
    // DBOS logs to the standard output, which belongs to the result.
    cluster.setupPrimary({
      exec: join(import.meta.dirname, 'dbos-process.js'),
      args: [],
      execArgv: [],
      stdio: ['ignore', 2, 2, 'ipc'],
    });
    // One after the other, since the first creates the tables of DBOS.
    for (let index = 1; index <= processes; index++) {
      const plan: DbosPlan = { port, databaseUrl, poolSize, name: `dbos-${index}`, steps };
      const worker = cluster.fork({ BENCH_PLAN: JSON.stringify(plan) });
      this.workers.push(worker);
      await new Promise((resolve, reject) => {
        worker.once('message', resolve).once('exit', () => reject(new Failure('DBOS did not start.')));
      });
    }
  }

  async placeOrders(clients: number, seconds: number): Promise<LoadResult> {
    const result = await generateLoad({
      port: this.port,
      clients,
      seconds,
      tokens: accountIds,
      requests: ordersOf(
        Array.from({ length: productCount }, (_, index) =>
          JSON.stringify({ items: [{ sku: skuOf(index), quantity: 1 }] }),
        ),
      ),
    });
    // An order without a response may still be confirmed, so the tables could not be checked.
    if (Object.keys(result.statuses).some((status) => status !== '201'))
      throw new Failure(`Orders of DBOS failed. Responses by status: ${JSON.stringify(result.statuses)}`);
    this.confirmed += result.statuses['201'] ?? 0;
    await this.checkBooks();
    return result;
  }

  stop(): void {
    for (const worker of this.workers) worker.process.kill('SIGKILL');
  }

  /** Each response 201 must have confirmed an order, taken a piece, and debited its price. */
  private async checkBooks(): Promise<void> {
    const client = new pg.Client({ connectionString: this.databaseUrl });
    await client.connect();
    try {
      const { rows } = await client.query<Record<string, string>>(
        `SELECT (SELECT count(*) FROM orders.orders WHERE status = 'CONFIRMED') AS orders,
                (SELECT sum(initial - available) FROM inventory.products) AS pieces,
                (SELECT sum(opening_balance_minor - balance_minor) / $1 FROM account.accounts) AS debits`,
        [priceMinor],
      );
      if (Object.values(rows[0] ?? {}).some((count) => Number(count) !== this.confirmed))
        throw new Failure(
          `DBOS confirmed ${this.confirmed} orders, but its tables have ${JSON.stringify(rows[0])}.`,
        );
    } finally {
      await client.end();
    }
  }
}
