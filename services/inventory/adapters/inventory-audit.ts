import { invariantNames } from '#contract/invariant-names.js';
import { forDiagnosis, type Sql } from '#database/postgres/sql.js';
import {
  Book,
  type ReadPageReply,
  type ReadPageRequest,
  type SummarizeReply,
  type SummarizeRequest,
} from '#generated/tristate/audit/v1/audit.js';
import {
  checkPrepared,
  serverFor,
  undecidedAfterSeconds,
  checkUndecided,
  type AuditSource,
  type BookQuery,
} from '#transactions/audit/audit.js';
import { readPage } from '#transactions/audit/book-pages.js';
import { participantBook } from '#transactions/audit/participant-book.js';
import type { Database, Statement } from '#database/postgres/database.js';
import { fencedTables } from '#transactions/retention/participant-tables.js';
import { PostgresRecords } from '#transactions/retention/postgres-records.js';
import { stockLedger } from './ledger.js';

/** Stock that transactions have taken and not returned. */
const stockBook: BookQuery = {
  book: Book.STOCK,
  name: 'inventory-stock',
  gids: 'SELECT gid FROM inventory.movements',
  text: `
    SELECT gid, string_agg(sku || '*' || quantity * times, ',' ORDER BY sku COLLATE "C") AS content, 0::bigint AS amount_minor
    FROM (${stockLedger.standing}) AS taken
    GROUP BY gid`,
};

const books = {
  schema: 'inventory',
  ofOrders: stockBook,
  completed: `SELECT DISTINCT gid, branch FROM (${stockLedger.standing}) AS taken`,
};

/** The products that break an invariant, and the sum of their differences. */
type WrongSkus = { skus: string; offBy: number } | null;

interface SkuRow {
  checked: number;
  wrong: WrongSkus;
  sold: WrongSkus;
  reserved: WrongSkus;
  forgotten: number;
}

const maxNamedSkus = 20;

/** Names the first products for which a condition holds; null if there is none. */
const skusWhere = (condition: string): string => `
    array_to_string((array_agg(sku ORDER BY sku COLLATE "C") FILTER (WHERE ${condition}))[:${maxNamedSkus}], ', ') ||
    coalesce(' and ' || nullif(greatest(count(*) FILTER (WHERE ${condition}) - ${maxNamedSkus}, 0), 0) || ' more', '')`;

/** Two quantities of a product that must be equal. */
type Pair = readonly [one: string, other: string];

const pairs = {
  wrong: ['available + reserved + sold', 'initial'],
  sold: ['sold', 'coalesce(moved.quantity, 0)'],
  reserved: ['reserved', 'coalesce(aside.quantity, 0)'],
} as const satisfies Record<string, Pair>;

const differs = ([one, other]: Pair): string => `${one} <> ${other}`;

/** Names the products for which two quantities differ. The sum of the differences shows whether the damage grows. */
const skusWithDifferent = ([one, other]: Pair): string => `
    CASE WHEN bool_or(${one} <> ${other})
      THEN json_build_object('skus', ${skusWhere(`${one} <> ${other}`)}, 'offBy', sum(abs(${one} - ${other}))) END`;

/**
 * The sums are materialized. Otherwise PostgreSQL may read all movements once for each product. Without the last
 * condition, it would sort all products for the lists of names.
 */
const wrongSkus: Statement<SkuRow> = {
  name: 'inventory-invariants',
  text: `
    WITH moved AS MATERIALIZED (
      SELECT sku, sum(CASE kind WHEN 'taken' THEN quantity ELSE -quantity END) AS quantity
      FROM inventory.movements GROUP BY sku
    ), aside AS MATERIALIZED (
      SELECT sku, sum(quantity) AS quantity FROM inventory.reservations GROUP BY sku
    )
    SELECT (SELECT count(*)::int FROM inventory.products) AS checked,
           ${skusWithDifferent(pairs.wrong)} AS wrong,
           ${skusWithDifferent(pairs.sold)} AS sold,
           ${skusWithDifferent(pairs.reserved)} AS reserved,
           (SELECT count(DISTINCT gid)::int FROM inventory.reservations
            WHERE at < now() - interval '${undecidedAfterSeconds} seconds') AS forgotten
    FROM inventory.products LEFT JOIN moved USING (sku) LEFT JOIN aside USING (sku)
    WHERE ${Object.values(pairs).map(differs).join(' OR ')}`,
};

export class InventoryAudit implements AuditSource {
  readonly records: PostgresRecords;
  private readonly database: Sql;

  constructor(database: Database) {
    this.database = forDiagnosis(database);
    this.records = new PostgresRecords([database], fencedTables('inventory'));
  }

  async summarize(request?: SummarizeRequest): Promise<SummarizeReply> {
    const [[row], prepared] = await Promise.all([
      serverFor(this.database, request).run(wrongSkus, []),
      checkPrepared(this.database),
    ]);
    const all = `${row?.checked ?? 0} skus`;
    const invariant = (name: string, wrong: WrongSkus = null): SummarizeReply['laws'][number] => ({
      name,
      ok: wrong === null,
      expected: all,
      actual: wrong === null ? all : `not for ${wrong.skus} (off by ${wrong.offBy})`,
      ...(wrong !== null && { extent: wrong.offBy }),
    });
    return {
      laws: [
        invariant(invariantNames.stock, row?.wrong),
        invariant(invariantNames.sold, row?.sold),
        invariant(invariantNames.reserved, row?.reserved),
        checkUndecided('reservation', row?.forgotten ?? 0),
        prepared,
      ],
      pendingGids: [],
      totals: [],
    };
  }

  readPage(request: ReadPageRequest): Promise<ReadPageReply> {
    return readPage([this.database], participantBook(books, request), request);
  }
}
