const accountId = '00000000-0000-4000-8000-000000000001';
const productCount = 100;
const priceMinor = 100;
const stock = 1_000_000_000;
const balanceMinor = 1_000_000_000_000;

/** Confirmed orders with the numbers `from` to `to`. Order n was placed at `startMs + n * apartMs`. */
export interface PastOrders {
  readonly from: number;
  readonly to: number;
  readonly startMs: number;
  readonly apartMs: number;
}

/** SQL for each schema that adds the rows which the orders leave for good. Each has one piece of one product. */
export function pastOrdersSql(
  { from, to, startMs, apartMs }: PastOrders,
  shard = { index: 0, count: 1 },
): Record<'account' | 'inventory' | 'orders', string> {
  const past = `(
    SELECT n, ms, 'PAST-' || n % ${productCount} AS sku,
           (lpad(to_hex(ms), 12, '0') || '70008' || left(md5(n::text), 15))::uuid AS gid
    FROM (SELECT n, ${startMs} + n * ${apartMs}::bigint AS ms FROM generate_series(${from}, ${to}) AS n) AS times
  ) AS past`;
  return {
    orders: `
      INSERT INTO orders.orders (id, account_id, idempotency_key, request_hash, protocol, status, items, total_minor, created_at)
      SELECT gid, '${accountId}', gid, repeat('x', 43), 'saga', 'CONFIRMED',
             jsonb_build_array(jsonb_build_object('sku', sku, 'quantity', 1, 'priceMinor', ${priceMinor})),
             ${priceMinor}, to_timestamp(ms / 1000.0)
      FROM ${past} WHERE n % ${shard.count} = ${shard.index}`,
    account: `
      INSERT INTO account.accounts (id, owner, password_hash, opening_balance_minor, balance_minor)
      VALUES ('${accountId}', 'past', '', ${balanceMinor}, ${balanceMinor}) ON CONFLICT DO NOTHING;
      INSERT INTO account.entries SELECT gid, 1, 'debit', '${accountId}', ${priceMinor} FROM ${past};
      UPDATE account.accounts SET balance_minor = balance_minor - ${(to - from + 1) * priceMinor} WHERE id = '${accountId}'`,
    inventory: `
      INSERT INTO inventory.products (sku, name, price_minor, initial, available)
      SELECT DISTINCT sku, sku, ${priceMinor}, ${stock}, ${stock} FROM ${past} ON CONFLICT DO NOTHING;
      INSERT INTO inventory.movements SELECT gid, 0, 'taken', sku, 1 FROM ${past};
      UPDATE inventory.products SET available = available - pieces, sold = sold + pieces
      FROM (SELECT sku, count(*) AS pieces FROM ${past} GROUP BY sku) AS taken WHERE taken.sku = products.sku`,
  };
}
