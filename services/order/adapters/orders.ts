import { acknowledgesNothing, anyRow, xminOfRows } from '#database/postgres/sql.js';
import { olderThan } from '#database/postgres/older-than.js';
import { commitProtocols } from '#protocols/commit/catalogue.js';
import { Problem } from '#contract/errors/problem.js';
import { hasSqlState, sqlState } from '#database/postgres/sql-state.js';
import type { Sql, Statement } from '#database/postgres/database.js';
import type {
  NewOrder,
  Order,
  OrderItem,
  OrderPage,
  Orders,
  OrderStatus,
  PricedItem,
} from '../domain/orders.js';
import {
  fromAddedBranchesRow,
  selectAddedBranches,
  toAddedBranchesRow,
  type AddedBranchesRow,
} from './added-branches-row.js';

interface OrderRow {
  id: string;
  account_id: string;
  request_hash: string;
  protocol: string;
  status: OrderStatus;
  code: string | null;
  items: OrderItem[];
  total_minor: number | null;
  created_at: Date;
  added_branches: AddedBranchesRow | null;
}

/**
 * `created_at` normally comes from the clock of the order service. If that time differs from the database's clock by
 * more than 10 s, the database's time is stored instead, because the age of an order is later measured with that clock.
 */
const insert: Statement<{ id: string }> = {
  name: 'order-insert',
  text: `
    INSERT INTO orders.orders (id, account_id, idempotency_key, request_hash, protocol, status, code, items, total_minor,
                               created_at)
    SELECT id, account_id, key, hash, protocol, status, code, items::jsonb, total_minor,
           CASE WHEN ${olderThan('created_at', `'10 seconds'`)} THEN now() ELSE created_at END
    FROM unnest($1::uuid[], $2::uuid[], $3::text[], $4::text[], $5::text[], $6::text[], $7::text[], $8::text[], $9::bigint[],
                $10::timestamptz[])
      AS asked (id, account_id, key, hash, protocol, status, code, items, total_minor, created_at)
    WHERE (SELECT orders.require_open_ids($1::uuid[]))
    ORDER BY account_id, key
    ON CONFLICT (account_id, idempotency_key) DO NOTHING
    RETURNING id::text`,
  hasWritten: anyRow,
};

/**
 * True if the order's own branch can end before the other branches of its transaction. In a saga, the own branch is the
 * last to end.
 */
export function endsInParallel({ protocol }: Pick<Order, 'protocol'>): boolean {
  return parallelProtocols.includes(protocol);
}

const parallelProtocols = Object.entries(commitProtocols).flatMap(([name, { voting }]) =>
  voting ? name : [],
);

const markUnacknowledged = (orders: string): string => `
    INSERT INTO orders.unacknowledged (order_id)
    SELECT id FROM ${orders} WHERE total_minor IS NOT NULL AND protocol IN ('${parallelProtocols.join("', '")}')`;

/** Also writes the rows that annotate the orders. $11 has each `AddedBranchesRow` by the id of its order. */
const insertAnnotated: Statement<{ id: string }> = {
  name: 'order-insert-annotated',
  text: `
    WITH inserted (id_text, id, protocol, total_minor) AS (${insert.text}, id, protocol, total_minor),
    noted AS (
      INSERT INTO orders.added_branches (order_id, actions, details)
      SELECT id, value -> 'actions', value -> 'details' FROM inserted JOIN jsonb_each($11) ON key = id_text
    ),
    marked AS (${markUnacknowledged('inserted')})
    SELECT id_text AS id FROM inserted`,
  hasWritten: anyRow,
};

/** Each reported status comes from here: an order is PENDING until all branches of its transaction have ended. */
const reportedOrders = `
    SELECT id, account_id, request_hash, protocol, items, total_minor, created_at, orders.xmin,
      CASE WHEN is_open THEN 'PENDING' ELSE status END AS status, CASE WHEN NOT is_open THEN code END AS code,
      CASE WHEN is_open THEN ${selectAddedBranches} END AS added_branches
    FROM orders.orders,
      LATERAL (SELECT status = 'PENDING' OR (SELECT true FROM orders.unacknowledged WHERE order_id = id) IS TRUE AS is_open OFFSET 0) AS state`;
const byKey: Statement<OrderRow> = {
  name: 'order-by-key',
  text: `${reportedOrders} WHERE account_id = $1 AND idempotency_key = $2`,
  writersOf: xminOfRows,
};
const byId: Statement<OrderRow> = {
  name: 'order-by-id',
  text: `${reportedOrders} WHERE id = $1`,
  writersOf: xminOfRows,
};
const countOfAccount: Statement<{ total: number }> = {
  name: 'orders-of-account-count',
  text: 'SELECT count(*)::int AS total FROM orders.orders WHERE account_id = $1',
  writersOf: acknowledgesNothing,
};
/**
 * Each row also has the count, which saves a second statement. The page's ids come from the index alone, so that no skipped
 * order is read, and no plan walks through the orders of other accounts.
 */
const ofAccount: Statement<OrderRow & { total: number }> = {
  name: 'orders-of-account',
  text: `
    SELECT page.*, (${countOfAccount.text})
    FROM (${reportedOrders} WHERE id = ANY (ARRAY(
      SELECT id FROM orders.orders WHERE account_id = $1 ORDER BY id DESC LIMIT $2 OFFSET $3
    ))) AS page ORDER BY id DESC`,
  writersOf: xminOfRows,
};
const setPrices: Statement<never> = {
  name: 'order-set-prices',
  text: `
    WITH priced AS (
      UPDATE orders.orders SET items = $2, total_minor = $3
      WHERE id = $1 AND status = 'PENDING' AND total_minor IS NULL RETURNING id, protocol, total_minor
    )
    ${markUnacknowledged('priced')}`,
};
const reject: Statement<never> = {
  name: 'order-reject',
  text: `UPDATE orders.orders SET status = 'REJECTED', code = $2 WHERE id = $1 AND status = 'PENDING'`,
};
const rejectUnpriced: Statement<never> = {
  name: 'order-reject-unpriced',
  text: `${reject.text} AND total_minor IS NULL`,
};
const neverResumed = Object.entries(commitProtocols).flatMap(([name, { recovers }]) =>
  recovers ? [] : `'${name}'`,
);
/** Orders whose protocol does not recover are never finished later. Orders without prices have not started. */
const unfinished: Statement<OrderRow> = {
  name: 'orders-unfinished',
  isBackground: true,
  text: `
    ${reportedOrders}
    WHERE ${olderThan('created_at', `$1 * interval '1 millisecond'`)} AND id = ANY (ARRAY(
      SELECT id FROM orders.orders
      WHERE status = 'PENDING' AND (protocol NOT IN (${neverResumed.join(', ')}, 'best-effort') OR total_minor IS NULL)
      UNION ALL SELECT order_id FROM orders.unacknowledged
    ))
    ORDER BY id LIMIT $2`,
  writersOf: xminOfRows,
};

/** $1 ids. An order whose own branch has not ended stays unacknowledged. */
const acknowledge: Statement<Pick<OrderRow, 'id' | 'status' | 'code'>> = {
  name: 'order-acknowledge',
  text: `
    WITH asked AS (SELECT id, status, code FROM orders.orders WHERE id = ANY ($1::uuid[])),
    acknowledged AS (
      DELETE FROM orders.unacknowledged WHERE order_id = ANY (ARRAY(SELECT id FROM asked WHERE status <> 'PENDING'))
    )
    SELECT id::text, status, code FROM asked`,
};

/**
 * Records that all branches of these orders have ended, and returns the orders with the status that every later read
 * shows. The result is undefined for an order that no longer exists.
 */
export async function acknowledgeOrders(sql: Sql, orders: readonly Order[]): Promise<(Order | undefined)[]> {
  const rows = new Map(
    (await sql.run(acknowledge, [orders.map(({ id }) => id)])).map((row) => [row.id, row]),
  );
  return orders.map((order) => {
    const row = rows.get(order.id);
    return row && { ...order, status: row.status, ...(row.code !== null && { code: row.code }) };
  });
}

/** Stores a batch of orders. An order whose idempotency key is already used does not affect the other orders. */
export async function insertOrders(
  sql: Sql,
  orders: readonly NewOrder[],
): Promise<readonly ('added' | 'duplicate')[]> {
  const branches = orders.flatMap((order) => {
    const row = toAddedBranchesRow(order);
    return row === undefined ? [] : [[order.id, row] as const];
  });
  const isAnnotated = branches.length > 0 || orders.some(endsInParallel);
  const rows = await sql
    .run(isAnnotated ? insertAnnotated : insert, [
      orders.map(({ id }) => id),
      orders.map(({ accountId }) => accountId),
      orders.map(({ idempotencyKey }) => idempotencyKey),
      orders.map(({ requestHash }) => requestHash),
      orders.map(({ protocol }) => protocol),
      orders.map(({ status }) => status),
      orders.map(({ code }) => code ?? null),
      orders.map(({ items }) => JSON.stringify(items)),
      orders.map(({ totalMinor }) => totalMinor),
      orders.map(({ createdAt }) => createdAt),
      ...(isAnnotated ? [JSON.stringify(Object.fromEntries(branches))] : []),
    ])
    .catch(explainClosedId);
  const added = new Set(rows.map(({ id }) => id));
  return orders.map(({ id }) => (added.has(id) ? 'added' : 'duplicate'));
}

function explainClosedId(error: unknown): never {
  if (!hasSqlState(error, sqlState.retired)) throw error;
  throw new Problem(
    'upstream-unavailable',
    'The order was not stored: this instance was paused, or its clock is behind, for more than orders.retention',
  );
}

/** Stores an order in the transaction of `sql`. */
export async function insertOrder(sql: Sql, order: NewOrder): Promise<'added' | 'duplicate'> {
  const [result = 'duplicate'] = await insertOrders(sql, [order]);
  return result;
}

/** Orders in PostgreSQL. */
export class PostgresOrders implements Orders {
  /** @param reader for requests of users about their own orders */
  constructor(
    private readonly database: Sql,
    private readonly reads: Sql = database,
  ) {}

  add(order: NewOrder): Promise<'added' | 'duplicate'> {
    return insertOrder(this.database, order);
  }

  async byKey(accountId: string, key: string): Promise<{ order: Order; requestHash: string } | undefined> {
    const [row] = await this.database.run(byKey, [accountId, key]);
    return row === undefined ? undefined : { order: toOrder(row), requestHash: row.request_hash };
  }

  async byId(id: string): Promise<Order | undefined> {
    const [row] = await this.reads.run(byId, [id]);
    return row === undefined ? undefined : toOrder(row);
  }

  async ofAccount(accountId: string, page: number, pageSize: number): Promise<OrderPage> {
    const rows = await this.reads.run(ofAccount, [accountId, pageSize, (page - 1) * pageSize]);
    const isBeyondEnd = rows.length === 0 && page > 1;
    const [count] = isBeyondEnd ? await this.reads.run(countOfAccount, [accountId]) : rows;
    return { items: rows.map(toOrder), total: count?.total ?? 0 };
  }

  async setPrices(id: string, items: readonly PricedItem[], totalMinor: number): Promise<void> {
    await this.database.run(setPrices, [id, JSON.stringify(items), totalMinor]);
  }

  async reject(id: string, code: string): Promise<void> {
    await this.database.run(reject, [id, code]);
  }

  async rejectUnpriced(id: string, code: string): Promise<void> {
    await this.database.run(rejectUnpriced, [id, code]);
  }

  async unfinished(olderThanMs: number, limit: number): Promise<Order[]> {
    return (await this.database.run(unfinished, [olderThanMs, limit])).map(toOrder);
  }
}

function toOrder(row: OrderRow): Order {
  return {
    id: row.id,
    accountId: row.account_id,
    status: row.status,
    protocol: row.protocol as Order['protocol'],
    items: row.items,
    totalMinor: row.total_minor,
    ...(row.code === null ? {} : { code: row.code }),
    createdAt: row.created_at.toISOString(),
    ...fromAddedBranchesRow(row.added_branches),
  };
}
