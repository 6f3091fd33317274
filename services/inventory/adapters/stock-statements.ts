import type { BatchRow } from '#transactions/participant/fence.js';
import type { Statement } from '#database/postgres/database.js';

/**
 * Statements of the branches that take items out of stock. Each one executes a batch of branches. It locks the rows in
 * the order of their skus, so that concurrent batches cannot deadlock, and it writes the data and the fences together.
 *
 * Parameters: $1 gids, $2 branches. Those that do the work have the items of all branches too: $3 the place of its
 * branch in $1, $4 skus, $5 quantities, $6 quoted prices.
 *
 * PostgreSQL may execute a join by reading a whole index. So subqueries read the fence, and joins name their keys with ANY.
 */

const ofBranch = (table: string, alias: string): string =>
  `${table}.gid = ${alias}.gid AND ${table}.branch = ${alias}.branch`;
const ofTotal = 'product.sku = ANY (ARRAY(SELECT sku FROM total)) AND product.sku = total.sku';

/**
 * A branch in the fence locks no product, and the statement returns no row for it. So a repeated message waits
 * for no other order.
 */
const isNew = `(SELECT fence.state FROM inventory.fence WHERE ${ofBranch('fence', 'asked')}) IS NULL`;

/**
 * The verdict is that of a sequence in the order of arrival. A branch waits for the next statement if the stock suffices
 * for it alone, and not for all branches up to it.
 */
const verdict = (condition: string): string => `
    asked AS MATERIALIZED (
      SELECT gid, branch, place FROM unnest($1::uuid[], $2::smallint[]) WITH ORDINALITY AS asked (gid, branch, place)
      WHERE ${condition}
    ), wanted AS MATERIALIZED (
      SELECT place, sku, quantity, quoted
      FROM unnest($3::int[], $4::text[], $5::int[], $6::bigint[]) AS item (place, sku, quantity, quoted)
      WHERE place IN (SELECT place FROM asked)
    ), held AS MATERIALIZED (
      SELECT sku, available, price_minor FROM inventory.products
      WHERE sku = ANY (ARRAY(SELECT sku FROM wanted)) ORDER BY sku FOR UPDATE
    ), checked AS (
      SELECT place, sku, quantity, available, min(CASE
          WHEN available IS NULL THEN 1
          WHEN price_minor <> quoted THEN 2
          WHEN available < quantity THEN 3
        END) OVER (PARTITION BY place) AS refusal
      FROM wanted LEFT JOIN held USING (sku)
    ), counted AS (
      SELECT place, refusal, refusal IS NULL AND
        sum(quantity) FILTER (WHERE refusal IS NULL) OVER (PARTITION BY sku ORDER BY place) > available AS waits
      FROM checked
    ), verdict AS MATERIALIZED (
      SELECT place, (ARRAY['unknown-sku', 'price-changed', 'out-of-stock'])[min(refusal)] AS code, bool_or(waits) AS waits
      FROM counted GROUP BY place
    )`;

const firstVerdict = (state: 'applied' | 'tried'): string => `
    ${verdict(isNew)}, fence AS (
      INSERT INTO inventory.fence (gid, branch, state, code)
      SELECT gid, branch, CASE WHEN code IS NULL THEN '${state}' ELSE 'refused' END, code
      FROM asked JOIN verdict USING (place) WHERE NOT waits
      ORDER BY gid, branch
      ON CONFLICT DO NOTHING
      RETURNING gid, branch, state, code, inventory.require_unretired(gid)
    )`;

/** The items of the branches whose fence was written with this state. */
const itemsOf = (state: 'applied' | 'tried'): string => `
    item AS MATERIALIZED (
      SELECT asked.gid, asked.branch, sku, quantity
      FROM fence JOIN asked ON ${ofBranch('fence', 'asked')} JOIN wanted USING (place)
      WHERE state = '${state}'
    ), total AS (
      SELECT sku, sum(quantity)::int AS quantity FROM item GROUP BY sku
    )`;

const taken = `
    ${itemsOf('applied')}, taken AS (
      UPDATE inventory.products AS product
      SET available = product.available - total.quantity, sold = product.sold + total.quantity
      FROM total WHERE ${ofTotal}
    ), movement AS (
      INSERT INTO inventory.movements (gid, branch, kind, sku, quantity)
      SELECT gid, branch, 'taken', sku, quantity FROM item
    )`;

const results = `
    SELECT place, state, code FROM fence JOIN asked ON ${ofBranch('fence', 'asked')}`;
const resultsAndWaiting = `${results} UNION ALL SELECT place, 'waiting', NULL FROM verdict WHERE waits`;

export const take: Statement<BatchRow> = {
  name: 'inventory-reserve',
  text: `WITH ${firstVerdict('applied')}, ${taken} ${resultsAndWaiting}`,
};

export const putAside: Statement<BatchRow> = {
  name: 'inventory-put-aside',
  text: `
    WITH ${firstVerdict('tried')}, ${itemsOf('tried')}, aside AS (
      UPDATE inventory.products AS product
      SET available = product.available - total.quantity, reserved = product.reserved + total.quantity
      FROM total WHERE ${ofTotal}
    ), reservation AS (
      INSERT INTO inventory.reservations (gid, branch, sku, quantity) SELECT gid, branch, sku, quantity FROM item
    ) ${resultsAndWaiting}`,
};

/** Takes only items of branches that the participant of 3PC has aborted alone. */
export const redo: Statement<BatchRow> = {
  name: 'inventory-redo',
  text: `
    WITH ${verdict('true')}, fence AS (
      UPDATE inventory.fence AS f SET state = 'applied' FROM asked JOIN verdict USING (place)
      WHERE ${ofBranch('f', 'asked')} AND f.state = 'cancelled' AND verdict.code IS NULL AND NOT verdict.waits
        AND EXISTS (SELECT FROM inventory.three_phase AS marker
                    WHERE ${ofBranch('marker', 'asked')} AND marker.state = 'aborted')
      RETURNING f.gid, f.branch, f.state, f.code
    ), ${taken}
    ${resultsAndWaiting} UNION ALL SELECT place, 'refused', code FROM verdict WHERE code IS NOT NULL`,
};

const isReserved = `EXISTS (SELECT FROM inventory.reservations AS r WHERE r.gid = ANY ($1::uuid[]) AND ${ofBranch('r', 'f')})`;
const isTaken = `EXISTS (SELECT FROM inventory.movements AS m WHERE m.gid = ANY ($1::uuid[]) AND ${ofBranch('m', 'f')} AND m.kind = 'taken')`;
const asked = `
    asked AS MATERIALIZED (
      SELECT gid, branch, place FROM unnest($1::uuid[], $2::smallint[]) WITH ORDINALITY AS asked (gid, branch, place)
    )`;

/** Locks the products that a query selects, in order. */
const lockedOf = (query: string): string => `
    locked AS MATERIALIZED (
      SELECT FROM inventory.products WHERE sku = ANY (ARRAY(${query})) ORDER BY sku FOR UPDATE
    )`;
/** Every statement locks products before fences. Otherwise a decision could deadlock with a repeated message. */
const afterLocks = '(SELECT count(*) FROM locked) >= 0';
const ofTried = 'SELECT sku FROM inventory.reservations WHERE gid = ANY ($1::uuid[])';
const ofDone = (states: string): string => `
      SELECT sku FROM inventory.movements AS done WHERE gid = ANY ($1::uuid[])
        AND (SELECT state FROM inventory.fence WHERE ${ofBranch('fence', 'done')}) IN (${states})`;

/** The fence lets only one of a concurrent confirm and cancel have an effect. */
export const confirm: Statement<BatchRow> = {
  name: 'inventory-confirm',
  text: `
    WITH ${asked}, ${lockedOf(ofTried)}, fence AS (
      UPDATE inventory.fence AS f SET state = 'confirmed' FROM asked
      WHERE f.gid = ANY ($1::uuid[]) AND ${ofBranch('f', 'asked')} AND f.state = 'tried' AND ${isReserved} AND ${afterLocks}
      RETURNING f.gid, f.branch, f.state, f.code
    ), reservation AS (
      DELETE FROM inventory.reservations AS r USING fence
      WHERE r.gid = ANY ($1::uuid[]) AND ${ofBranch('r', 'fence')}
      RETURNING r.gid, r.branch, r.sku, r.quantity
    ), total AS (
      SELECT sku, sum(quantity)::int AS quantity FROM reservation GROUP BY sku
    ), sold AS (
      UPDATE inventory.products AS product
      SET reserved = product.reserved - total.quantity, sold = product.sold + total.quantity
      FROM total WHERE ${ofTotal}
    ), movement AS (
      INSERT INTO inventory.movements (gid, branch, kind, sku, quantity)
      SELECT gid, branch, 'taken', sku, quantity FROM reservation
    ) ${results}`,
};

/** Returns items to stock. An applied branch has only movements, a tried one only reservations. */
const takeBack = (doneStates: string): string => `
    WITH ${asked}, ${lockedOf(`${ofTried} UNION ALL ${ofDone(doneStates)}`)}, fence AS (
      INSERT INTO inventory.fence AS f (gid, branch, state)
      SELECT gid, branch, 'cancelled' FROM asked WHERE ${afterLocks} ORDER BY gid, branch
      ON CONFLICT (gid, branch) DO UPDATE SET state = 'cancelled'
      WHERE (f.state IN (${doneStates}) AND ${isTaken}) OR (f.state = 'tried' AND ${isReserved})
      RETURNING f.gid, f.branch, f.state, f.code,
        CASE WHEN NOT ${isReserved} THEN inventory.require_unretired(f.gid) END
    ), reservation AS (
      DELETE FROM inventory.reservations AS r USING fence
      WHERE r.gid = ANY ($1::uuid[]) AND ${ofBranch('r', 'fence')}
      RETURNING r.sku, r.quantity
    ), movement AS (
      INSERT INTO inventory.movements (gid, branch, kind, sku, quantity)
      SELECT m.gid, m.branch, 'returned', m.sku, m.quantity FROM inventory.movements AS m JOIN fence ON ${ofBranch('m', 'fence')}
      WHERE m.gid = ANY ($1::uuid[]) AND m.kind = 'taken'
      RETURNING sku, quantity
    ), undone AS (
      SELECT sku, quantity, quantity AS reserved, 0 AS sold FROM reservation
      UNION ALL SELECT sku, quantity, 0, quantity FROM movement
    ), total AS (
      SELECT sku, sum(quantity)::int AS quantity, sum(reserved)::int AS reserved, sum(sold)::int AS sold
      FROM undone GROUP BY sku
    ), returned AS (
      UPDATE inventory.products AS product
      SET available = product.available + total.quantity, reserved = product.reserved - total.reserved,
          sold = product.sold - total.sold
      FROM total WHERE ${ofTotal}
    ) ${results}`;

export const cancel: Statement<BatchRow> = { name: 'inventory-cancel', text: takeBack("'applied'") };

/** Only a repair takes back what TCC has confirmed. */
export const undo: Statement<BatchRow> = { name: 'inventory-undo', text: takeBack("'applied', 'confirmed'") };
