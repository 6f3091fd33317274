/** The real effects of a release, from sums that share no code with the checks of the product. */
import { hash } from 'node:crypto';
import type { OrderRequest } from './record-requests.js';
import type { SmallShop } from './small-shop.js';

/** Maps a subject, such as `balance ACCOUNT`, to its actual value minus its correct value. Zeros are left out. */
export type Differences = Readonly<Record<string, number>>;

export interface Truth {
  /** Where money and stock differ from the confirmed orders at the catalogue's prices. */
  readonly damage: Differences;
  /** Counts of what the customers have suffered besides. Timeouts are left out, since a busy machine causes them too. */
  readonly complaints: Differences;
  /** The number of orders with each protocol, status and code. */
  readonly orders: Differences;
  /** Changes with any order, balance, stock or ledger row. */
  readonly checksum: string;
}

/** Each table's database has the name of its schema. */
const tables = {
  'orders.orders':
    'id uuid, account_id uuid, idempotency_key text, protocol text, status text, code text, items jsonb, total_minor bigint',
  'account.accounts': 'id uuid, opening_balance_minor bigint, balance_minor bigint, held_minor bigint',
  'account.entries': 'account_id uuid, kind text, amount_minor bigint',
  'account.transfers': 'from_account_id uuid, to_account_id uuid, amount_minor bigint, status text',
  'inventory.products': 'sku text, price_minor bigint, initial int, available int, reserved int, sold int',
  'inventory.movements': 'sku text, kind text, quantity int',
};

/** The tables are in three databases, so the statement gets their rows as JSON, from $2 on. $1 has the requests. */
const copies = Object.entries(tables).map(
  ([name, columns], index) =>
    `${name.split('.')[1]} AS (SELECT * FROM jsonb_to_recordset($${index + 2}) AS copy (${columns}))`,
);

const sums = `
  WITH ${copies.join(', ')}, requests AS (
    SELECT key AS idempotency_key, nullif(body, '')::jsonb -> 'items' AS asked, status AS answer, "isKeyRefused"
    FROM jsonb_to_recordset($1) AS copy (key text, body text, status int, "isKeyRefused" boolean)
  ), lines AS (
    SELECT orders.*, sku, quantity, available, quantity * price_minor AS due_minor
    FROM orders, jsonb_to_recordset(items) AS item (sku text, quantity int) LEFT JOIN products USING (sku)
  ), sales AS (
    SELECT * FROM lines WHERE status = 'CONFIRMED'
  ), damage (subject, amount) AS (
    SELECT 'balance ' || id, balance_minor - opening_balance_minor FROM accounts
    UNION ALL SELECT 'balance ' || account_id, due_minor FROM sales
    UNION ALL SELECT 'balance ' || from_account_id, amount_minor FROM transfers WHERE status = 'CONFIRMED'
    UNION ALL SELECT 'balance ' || to_account_id, -amount_minor FROM transfers WHERE status = 'CONFIRMED'
    UNION ALL SELECT 'held ' || id, held_minor FROM accounts
    UNION ALL SELECT 'entries ' || account_id, CASE kind WHEN 'refund' THEN -amount_minor ELSE amount_minor END FROM entries
    UNION ALL SELECT 'entries ' || account_id, -due_minor FROM sales
    UNION ALL SELECT 'available ' || sku, available - initial FROM products
    UNION ALL SELECT 'available ' || sku, quantity FROM sales
    UNION ALL SELECT 'sold ' || sku, sold FROM products
    UNION ALL SELECT 'sold ' || sku, -quantity FROM sales
    UNION ALL SELECT 'reserved ' || sku, reserved FROM products
    UNION ALL SELECT 'movements ' || sku, CASE kind WHEN 'returned' THEN -quantity ELSE quantity END FROM movements
    UNION ALL SELECT 'movements ' || sku, -quantity FROM sales
    UNION ALL SELECT 'total ' || id, total_minor - sum(due_minor) FROM sales GROUP BY id, total_minor
    UNION ALL SELECT 'pending ' || id, 1 FROM orders WHERE status = 'PENDING'
  ), complaints (subject) AS (
    SELECT CASE
        WHEN answer = 500 THEN 'status-500'
        WHEN "isKeyRefused" THEN 'retry-refused'
        WHEN answer IS NULL THEN 'never-ordered'
        WHEN answer = 201 AND status IS DISTINCT FROM 'CONFIRMED' THEN 'false-confirmation'
        WHEN answer IN (409, 422) AND status = 'CONFIRMED' THEN 'false-rejection'
        WHEN NOT items @> asked OR jsonb_array_length(items) <> jsonb_array_length(asked) THEN 'other-items'
      END
    FROM requests FULL JOIN orders USING (idempotency_key)
    -- No price changes during a run, and no stock is added. A transfer may have arrived after the rejection.
    UNION ALL SELECT 'wrongly-' || code FROM lines JOIN accounts ON accounts.id = account_id
    GROUP BY lines.id, accounts.id, code, balance_minor HAVING CASE code
        WHEN 'price-changed' THEN true
        WHEN 'insufficient-funds' THEN sum(due_minor) <= balance_minor - (
          SELECT coalesce(sum(amount_minor), 0) FROM transfers WHERE to_account_id = accounts.id AND status = 'CONFIRMED'
        )
        WHEN 'out-of-stock' THEN bool_and(quantity <= available)
        WHEN 'unknown-sku' THEN bool_and(available IS NOT NULL)
      END
  )
  SELECT 'damage' AS part, subject, sum(amount)::float AS amount FROM damage GROUP BY 2 HAVING sum(amount) <> 0
  UNION ALL SELECT 'complaints', subject, count(*) FROM complaints WHERE subject IS NOT NULL GROUP BY 2
  UNION ALL SELECT 'orders', concat_ws(' ', protocol, status, code), count(*) FROM orders GROUP BY 2`;

/** The tables are read one after the other, so the shop must be at rest. */
export async function readTruth(shop: SmallShop): Promise<Truth> {
  const contents: string[] = [];
  for (const name of Object.keys(tables)) {
    const [database = ''] = name.split('.');
    contents.push(
      JSON.stringify(await shop.query(database, `SELECT * FROM ${name} AS one ORDER BY one::text`)),
    );
  }
  const values = [JSON.stringify(withoutReusedKeys(shop.readRequests())), ...contents];
  const rows = await shop.query<{ part: string; subject: string; amount: number }>('orders', sums, values);
  const partOf = (name: string): Differences =>
    Object.fromEntries(
      rows.filter(({ part }) => part === name).map(({ subject, amount }) => [subject, amount]),
    );
  return {
    damage: partOf('damage'),
    complaints: partOf('complaints'),
    orders: partOf('orders'),
    checksum: hash('sha256', contents.join()),
  };
}

/** A shop is right to refuse a different request under a used key, so that request says nothing about the order. */
function withoutReusedKeys(requests: readonly OrderRequest[]): OrderRequest[] {
  const firstBodies = new Map(requests.toReversed().map(({ key, body }) => [key, body]));
  return requests.filter(
    ({ key, body, status }) => body === firstBodies.get(key) || [201, 500].includes(status),
  );
}

/** True if no transaction is in flight. */
export async function isAtRest(shop: SmallShop): Promise<boolean> {
  const inFlight = {
    orders: "SELECT FROM orders.orders WHERE status = 'PENDING' UNION ALL SELECT FROM pg_prepared_xacts",
    inventory: 'SELECT FROM inventory.reservations',
    account: 'SELECT FROM account.holds',
  };
  for (const [database, text] of Object.entries(inFlight))
    if ((await shop.query(database, text)).length > 0) return false;
  return true;
}
