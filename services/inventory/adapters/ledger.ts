import { Ledger } from '#transactions/participant/ledger.js';

export const stockLedger = new Ledger({
  schema: 'inventory',
  entries: 'inventory.movements',
  reservations: 'inventory.reservations',
  columns: { key: 'sku', amount: 'quantity' },
  kinds: { takes: 'taken', givesBack: 'returned' },
  hasItems: true,
  shortageCode: 'out-of-stock',
  lock: 'SELECT sku AS key FROM inventory.products WHERE sku = ANY ($1) ORDER BY sku FOR UPDATE',
  change: `
    UPDATE inventory.products SET available = available - $2 + $3, sold = sold + $2, reserved = reserved - $3
    WHERE sku = $1`,
  unexplained: `
    WITH explained AS MATERIALIZED (
      SELECT sku, sum(moved) AS moved, sum(aside) AS aside FROM (
        SELECT sku, CASE kind WHEN 'taken' THEN quantity ELSE -quantity END, 0 FROM inventory.movements
        UNION ALL SELECT sku, 0, quantity FROM inventory.reservations
        UNION ALL SELECT sku, 0, 0 FROM inventory.products
      ) AS recorded (sku, moved, aside) WHERE sku = ANY ($1) GROUP BY sku
    )
    SELECT format('%s has %s available, %s reserved and %s sold, but its movements give %s, %s and %s. Stock has moved '
                  'without a record, or was only recorded. Decide which is right, correct the product, and repair again',
                  sku, available, reserved, sold, initial - moved - aside, aside, moved) AS doubt
    FROM inventory.products JOIN explained USING (sku)
    WHERE (available, reserved, sold) <> (initial - moved - aside, aside, moved)`,
});
