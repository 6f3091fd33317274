import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { CustomerSession } from '#client/customer-session.js';
import { FrontDoorClient } from '#client/front-door-client.js';
import type { Account } from '#client/open-account.js';
import { createLimitDatabase, type LimitDatabase } from '../limit/limit-database.js';
import { runPgbench } from '../limit/pgbench.js';
import { generateLoad } from '../load/generate-load.js';
import type { BenchShop } from '../shop/bench-shop.js';
import { databaseAt } from './database-servers.js';
import type { ReadResult, ReadRound } from './data-result.js';
import { renderSelectScript } from './select-script.js';

export const readConnections = 32;
const readers = 16;

/**
 * Reads of own accounts through the shop from any server, and the same statement on the same servers by
 * pgbench, with the same number of connections.
 */
export class ReadThroughput {
  private readonly folder = mkdtempSync(join(tmpdir(), 'tristate-pgbench-'));

  private constructor(
    private readonly shop: BenchShop,
    private readonly pgbench: string,
    private readonly customers: readonly CustomerSession<Account>[],
    private readonly servers: readonly LimitDatabase[],
  ) {}

  static async prepare(shop: BenchShop, pgbench: string): Promise<ReadThroughput> {
    const frontDoor = new FrontDoorClient(`http://127.0.0.1:${shop.port}`);
    const customers = await CustomerSession.openMany(frontDoor, readers, { name: 'bench' });
    const database = await createLimitDatabase(shop.shop.state, shop.postgresPort);
    // With replicas, the primary is left to writes.
    const { replicaPorts, postgresPort } = shop;
    const ports = replicaPorts.length === 0 ? [postgresPort] : replicaPorts;
    return new ReadThroughput(shop, pgbench, customers, await databaseAt(database, ports));
  }

  async round(seconds: number): Promise<ReadRound> {
    return { selectsPerSecond: await this.select(seconds), shop: await this.read(seconds) };
  }

  async read(seconds: number): Promise<ReadResult> {
    const paths = this.customers.map(({ customer }) => `/api/accounts/${customer.id}`);
    const headers = ['X-Consistency: eventual'];
    const { perSecond, p50Ms, p99Ms, statuses, servers } = await generateLoad({
      port: this.shop.port,
      clients: readConnections,
      seconds,
      tokens: await Promise.all(this.customers.map((customer) => customer.bearerToken())),
      requests: { method: 'GET', paths, pathOrder: 'by-client', headers, expected: [200] },
    });
    return { readsPerSecond: perSecond, p50Ms, p99Ms, statuses, servers };
  }

  close(): void {
    rmSync(this.folder, { recursive: true, force: true });
  }

  private async select(seconds: number): Promise<number> {
    const scriptPath = join(this.folder, 'select.sql');
    writeFileSync(scriptPath, await renderSelectScript());
    const clients = readConnections / this.servers.length;
    const results = await Promise.all(
      this.servers.map(({ url, password }) =>
        runPgbench({ program: this.pgbench, url, password, scriptPath, clients, seconds, firstNumber: 0 }),
      ),
    );
    return results.reduce((sum, { transactionsPerSecond }) => sum + transactionsPerSecond, 0);
  }
}
