import { fencedStatements } from '#transactions/participant/fenced-statements.js';

/**
 * The statements that take items out of stock. `take`, `putAside` and `redo` get the items of all branches: in $3 the
 * place of each item's branch, in $4 the skus, in $5 the quantities, and in $6 the quoted prices.
 */
const statements = fencedStatements({
  schema: 'inventory',
  names: { apply: 'reserve', try: 'put-aside' },
  locked: { table: 'inventory.products', key: 'sku', columns: 'sku, available, price_minor' },
  foreignKey: 'sku',
  reservations: 'inventory.reservations',
  ledger: { table: 'inventory.movements', kind: 'taken' },
  items: 'unnest($3::int[], $4::text[], $5::int[], $6::bigint[]) AS item (place, sku, quantity, quoted)',
  // A branch gets all of its items or none, so the first refusal among its items applies to the whole branch.
  verdict: `
    checked AS (
      SELECT place, sku, quantity, available, min(CASE
          WHEN available IS NULL THEN 1
          WHEN price_minor <> quoted THEN 2
          WHEN available < quantity THEN 3
        END) OVER (PARTITION BY place) AS refusal
      FROM wanted LEFT JOIN locked USING (sku)
    ), counted AS (
      SELECT place, refusal, refusal IS NULL AND
        sum(quantity) FILTER (WHERE refusal IS NULL) OVER (PARTITION BY sku ORDER BY place) > available AS waits
      FROM checked
    ), verdict AS MATERIALIZED (
      SELECT place, (ARRAY['unknown-sku', 'price-changed', 'out-of-stock'])[min(refusal)] AS code, bool_or(waits) AS waits
      FROM counted GROUP BY place
    )`,
  apply: `
    total AS (
      SELECT sku, sum(quantity)::int AS quantity FROM accepted GROUP BY sku
    ), taken AS (
      UPDATE inventory.products SET available = locked.available - total.quantity, sold = sold + total.quantity
      FROM total JOIN locked USING (sku)
      WHERE products.sku = total.sku AND products.sku = ANY (ARRAY(SELECT sku FROM total))
    ), movement AS (
      INSERT INTO inventory.movements (gid, branch, kind, sku, quantity)
      SELECT gid, branch, 'taken', sku, quantity FROM accepted
    )`,
  try: `
    total AS (
      SELECT sku, sum(quantity)::int AS quantity FROM accepted GROUP BY sku
    ), aside AS (
      UPDATE inventory.products SET available = locked.available - total.quantity, reserved = reserved + total.quantity
      FROM total JOIN locked USING (sku)
      WHERE products.sku = total.sku AND products.sku = ANY (ARRAY(SELECT sku FROM total))
    ), reservation AS (
      INSERT INTO inventory.reservations (gid, branch, sku, quantity) SELECT gid, branch, sku, quantity FROM accepted
    )`,
  confirm: `
    total AS (
      SELECT sku, sum(quantity)::int AS quantity FROM released GROUP BY sku
    ), taken AS (
      UPDATE inventory.products SET reserved = reserved - total.quantity, sold = sold + total.quantity
      FROM total WHERE products.sku = total.sku AND products.sku = ANY (ARRAY(SELECT sku FROM total))
    ), movement AS (
      INSERT INTO inventory.movements (gid, branch, kind, sku, quantity)
      SELECT gid, branch, 'taken', sku, quantity FROM released
    )`,
  cancel: `
    undone AS (
      SELECT sku, quantity, quantity AS reserved, 0 AS sold FROM released
      UNION ALL SELECT sku, quantity, 0, quantity FROM reversed
    ), total AS (
      SELECT sku, sum(quantity)::int AS quantity, sum(reserved)::int AS reserved, sum(sold)::int AS sold
      FROM undone GROUP BY sku
    ), returned AS (
      UPDATE inventory.products
      SET available = available + total.quantity, reserved = products.reserved - total.reserved,
          sold = products.sold - total.sold
      FROM total WHERE products.sku = total.sku AND products.sku = ANY (ARRAY(SELECT sku FROM total))
    ), movement AS (
      INSERT INTO inventory.movements (gid, branch, kind, sku, quantity)
      SELECT gid, branch, 'returned', sku, quantity FROM reversed
    )`,
});

export const { apply: take, try: putAside, redo, confirm, cancel, undo } = statements;
