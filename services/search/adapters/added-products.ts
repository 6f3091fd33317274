import { acknowledgesNothing } from '#database/postgres/sql.js';
import type { Statement } from '#database/postgres/database.js';
import { parseLsn } from '#database/postgres/position.js';
import type { Searched } from '../domain/product-index.js';
import type { Seen } from '../domain/watermark.js';

/**
 * The snapshot comes with each product, or alone without products. A replica does not know open transactions.
 */
interface AddedRow {
  readonly snapshot: string;
  readonly written: string | null;
  readonly flushed: string | null;
  readonly sku: string | null;
  readonly name: string | null;
}

/** $1: a pg_snapshot. Selects products that are visible now, and not in the snapshot. */
export const addedProducts: Statement<AddedRow> = {
  name: 'search-added-products',
  isBackground: true,
  text: `
    SELECT now.snapshot, now.written, now.flushed, added.sku, added.name
    FROM (
      SELECT pg_current_snapshot()::text AS snapshot,
             CASE WHEN NOT pg_is_in_recovery() THEN pg_current_wal_insert_lsn()::text END AS written,
             CASE WHEN NOT pg_is_in_recovery() THEN pg_current_wal_flush_lsn()::text END AS flushed
    ) AS now LEFT JOIN (
      SELECT sku, name FROM inventory.products
      WHERE added_by >= pg_snapshot_xmin($1::pg_snapshot) AND NOT pg_visible_in_snapshot(added_by, $1::pg_snapshot)
    ) AS added ON true`,
  writersOf: acknowledgesNothing,
};

export function productsIn(rows: readonly AddedRow[]): Searched[] {
  return rows.flatMap(({ sku, name }) => (sku === null || name === null ? [] : [{ sku, name }]));
}

/** Undefined for a replica. Then the next read must cover the same products again. */
export function seenIn([row]: readonly AddedRow[]): Seen | undefined {
  if (row === undefined || row.written === null || row.flushed === null) return undefined;
  return { snapshot: row.snapshot, written: parseLsn(row.written), flushed: parseLsn(row.flushed) };
}
