/**
 * Checks the data that the shop must never delete: a database of the user on each server, and the rows of added
 * services.
 */
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { existsSync } from 'node:fs';
import { Connection, describeReply } from '../../../support/customer/connection.js';
import { defaultPlan } from '../../../support/customer/plan.js';
import type { Runner } from './runner.js';
import type { Servers } from './servers.js';

export const userDatabase = 'reports';

export class UserDatabases {
  /** Maps the name of each cluster to the path of the data file of `totals`, the table in the user's database. */
  private readonly files = new Map<string, string>();

  constructor(private readonly servers: Servers) {}

  /** True if a cluster in which `check` has created the user's database is not running any more. */
  get haveStoppedCluster(): boolean {
    const running = this.servers.primaries.map(({ cluster }) => cluster);
    return [...this.files.keys()].some((cluster) => !running.includes(cluster));
  }

  /** Creates the user's database in each new cluster, and asserts that it still exists in all clusters seen before. */
  async check(): Promise<void> {
    const read = `SELECT current_setting('data_directory') || '/' || pg_relation_filepath('totals') AS file FROM totals`;
    for (const { cluster, sql } of this.servers.primaries) {
      if (!this.files.has(cluster)) {
        await sql('postgres', `CREATE DATABASE ${userDatabase}`);
        await sql(userDatabase, 'CREATE TABLE totals AS SELECT 1 AS total');
      }
      const [{ file }] = await sql(userDatabase, read);
      this.files.set(cluster, file);
    }
    // A stopped cluster answers no query, so the table's data file serves as the proof.
    for (const [cluster, file] of this.files)
      assert.ok(existsSync(file), `the user's database ${userDatabase} in the cluster "${cluster}" is gone`);
  }
}

/** A client of the added service in notes/main.ts. It remembers each note that the service has acknowledged. */
export class Notes {
  private readonly acknowledged: string[] = [];
  private readonly connection: Connection;

  constructor(
    url: string,
    readonly database: string,
  ) {
    this.connection = new Connection(() => url, defaultPlan);
  }

  /** The options of `tristate up` that add the service. */
  get options(): string {
    const program = 'dist/tests/system/crash/combinations/notes/main.js';
    const service = { program, replicas: 1, database: this.database, routes: ['/api/notes'] };
    return `--set-json 'services.notes=${JSON.stringify(service)}'`;
  }

  /** Retries one note until the service acknowledges it. */
  async write(): Promise<void> {
    const id = randomUUID();
    const reply = await this.connection.insist({ path: '/api/notes', body: { id } });
    assert.equal(reply.status, 201, `a new note: ${describeReply(reply)}`);
    this.acknowledged.push(id);
  }

  /** Asserts that the table has each acknowledged note, and that the service can still write. */
  async check(servers: Servers): Promise<void> {
    const primary = await servers.primaryOf(this.database);
    const stored = (await primary.sql(this.database, 'SELECT id FROM notes.notes')).map(({ id }) => id);
    const lost = this.acknowledged.filter((id) => !stored.includes(id));
    assert.deepEqual(lost, [], `the added service has lost ${lost.length} of its rows in ${this.database}`);
    await this.write();
  }
}

/** Asserts that each order that the coordinator has confirmed has a row in the shipping service's table. */
export async function checkShipments({ customer }: Runner, servers: Servers): Promise<void> {
  const primary = await servers.primaryOf('shipping');
  const rows = await primary.sql('shipping', 'SELECT order_id FROM shipping.shipments');
  // A repair may have undone an order that the customer was told is confirmed.
  const repaired = customer!.history.events.flatMap((event) => (event.kind === 'repair' ? [event.id] : []));
  const shipped = new Set([...rows.map((row) => row['order_id']), ...repaired]);
  const orders = customer!.confirmed.filter(
    ({ kind, body, answer }) => kind === 'order' && answer!.body['protocol'] === body.protocol,
  );
  assert.deepEqual(orders.filter(({ id }) => !shipped.has(id)).map(String), []);
}
