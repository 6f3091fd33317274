import pg from 'pg';
import { isWritable, passwordOf, superuser } from '#launcher/postgres/roles.js';
import type { RunningProcess } from '#launcher/state/run-record.js';
import type { StateFolder } from '#launcher/state/state-folder.js';

/** The tables of all services, read by SQL of its own and not by the shop's. */
export interface Books {
  readonly accounts: ReadonlyMap<string, { readonly opening: number; readonly balance: number }>;
  /** Quantity of each product that is no longer available. */
  readonly taken: ReadonlyMap<string, number>;
  /** Status of each order, by account and idempotency key. */
  readonly orders: ReadonlyMap<string, string>;
  /** Number of reservations, held amounts and prepared transactions. */
  readonly leftOver: number;
}

interface Query {
  readonly table: string;
  readonly text: string;
}

const accounts: Query = {
  table: 'account.accounts',
  text: `SELECT id::text AS name, opening_balance_minor::float8 AS opening, balance_minor::float8 AS balance
         FROM account.accounts`,
};
const products: Query = {
  table: 'inventory.products',
  text: 'SELECT sku AS name, (initial - available)::float8 AS taken FROM inventory.products WHERE initial <> available',
};
const orders: Query = {
  table: 'orders.orders',
  text: `SELECT account_id || ' ' || idempotency_key AS name, status FROM orders.orders`,
};
const leftOver: readonly Query[] = [
  { table: 'account.holds', text: 'SELECT count(*)::float8 AS count FROM account.holds' },
  { table: 'account.accounts', text: 'SELECT sum(held_minor)::float8 AS count FROM account.accounts' },
  { table: 'inventory.reservations', text: 'SELECT count(*)::float8 AS count FROM inventory.reservations' },
  { table: 'inventory.products', text: 'SELECT sum(reserved)::float8 AS count FROM inventory.products' },
  {
    table: 'pg_prepared_xacts',
    text: 'SELECT count(*)::float8 AS count FROM pg_prepared_xacts WHERE database = current_database()',
  },
];

/** Reads all databases of the primary. */
export async function readBooks(state: StateFolder, processes: readonly RunningProcess[]): Promise<Books> {
  const port = await findPrimary(state, processes);
  const names = await read<{ name: string }>(state, port, 'postgres', {
    table: 'pg_database',
    text: `SELECT datname AS name FROM pg_database WHERE NOT datistemplate AND datname <> 'postgres'`,
  });
  const fromAll = async <Row extends pg.QueryResultRow>(query: Query): Promise<Row[]> =>
    (await Promise.all(names.map(({ name }) => read<Row>(state, port, name, query)))).flat();
  const [accountRows, productRows, orderRows, ...counts] = await Promise.all([
    fromAll<{ name: string; opening: number; balance: number }>(accounts),
    fromAll<{ name: string; taken: number }>(products),
    fromAll<{ name: string; status: string }>(orders),
    ...leftOver.map((query) => fromAll<{ count: number | null }>(query)),
  ]);
  return {
    accounts: new Map(accountRows.map(({ name, ...account }) => [name, account])),
    taken: new Map(productRows.map(({ name, taken }) => [name, taken])),
    orders: new Map(orderRows.map(({ name, status }) => [name, status])),
    leftOver: counts.flat().reduce((sum, { count }) => sum + (count ?? 0), 0),
  };
}

async function findPrimary(state: StateFolder, processes: readonly RunningProcess[]): Promise<number> {
  for (const { kind, port } of processes)
    if (kind === 'postgres' && (await isWritable(state, port).catch(() => false))) return port;
  throw new Error('No PostgreSQL server is the primary');
}

/** The rows; none if the database does not have the table. */
async function read<Row extends pg.QueryResultRow>(
  state: StateFolder,
  port: number,
  database: string,
  { table, text }: Query,
): Promise<Row[]> {
  const password = passwordOf(state, superuser);
  const client = new pg.Client({ host: '127.0.0.1', port, user: superuser, database, password });
  await client.connect();
  try {
    const { rows } = await client.query<{ found: boolean }>('SELECT to_regclass($1) IS NOT NULL AS found', [
      table,
    ]);
    return rows[0]?.found === true ? (await client.query<Row>(text)).rows : [];
  } finally {
    await client.end();
  }
}
