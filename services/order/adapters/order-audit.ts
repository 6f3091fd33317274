import { invariantNames } from '#contract/invariant-names.js';
import { forDiagnosis } from '#database/postgres/sql.js';
import {
  Book,
  type ReadIntentReply,
  type ReadPageReply,
  type ReadPageRequest,
  type SummarizeReply,
  type SummarizeRequest,
} from '#generated/tristate/audit/v1/audit.js';
import {
  maxListedViolations,
  nameLiteral,
  statementName,
  pendingContent,
  checkPrepared,
  serverFor,
  type AuditSource,
  type BookQuery,
} from '#transactions/audit/audit.js';
import { readPage } from '#transactions/audit/book-pages.js';
import { toWireIntent } from '#transactions/branches/formats.js';
import type { Sql, Statement } from '#database/postgres/database.js';
import { branchesOf } from '../domain/branches.js';
import { isCoordinated, type Order } from '../domain/orders.js';
import { fromAddedBranchesRow, selectAddedBranches, type AddedBranchesRow } from './added-branches-row.js';
import { OrderRecords } from './order-records.js';

const gids = 'SELECT id AS gid FROM orders.orders';

const entriesWith = (content: string, amountMinor: string): string => `
    SELECT id AS gid, CASE status WHEN 'PENDING' THEN '${pendingContent}' ELSE ${content} END AS content,
           ${amountMinor} AS amount_minor
    FROM orders.orders WHERE status <> 'REJECTED'`;

/** Amounts that confirmed orders have debited. */
const moneyBook: BookQuery = {
  book: Book.MONEY,
  name: 'order-money',
  gids,
  text: entriesWith(`account_id || ':' || total_minor`, 'total_minor'),
};

const movementOf = (item: string): string => `(${item} ->> 'sku') || '*' || (${item} ->> 'quantity')`;

/** Items that confirmed orders have taken out of stock. Most orders have one item, and need no subquery. */
const stockBook: BookQuery = {
  book: Book.STOCK,
  name: 'order-stock',
  gids,
  text: entriesWith(
    `CASE jsonb_array_length(items)
      WHEN 1 THEN ${movementOf('items -> 0')}
      ELSE (SELECT string_agg(${movementOf('item')}, ',' ORDER BY (item ->> 'sku') COLLATE "C")
            FROM jsonb_array_elements(items) AS item)
    END`,
    '0::bigint',
  ),
};

/** Confirmed orders in which an added service had a branch. Those from before its addition have none. */
function branchesBook({ participant, action }: ReadPageRequest): BookQuery {
  const hasBranch = `actions ->> ${nameLiteral(participant)} = ${nameLiteral(action)}`;
  return {
    book: Book.BRANCHES,
    name: statementName('order-branches', hasBranch),
    gids,
    text: `${entriesWith(nameLiteral(action), '0::bigint')}
      AND (SELECT ${hasBranch} FROM orders.added_branches WHERE order_id = id)`,
  };
}

const maxPending = 10_000;
const pending: Statement<{ id: string; lost: boolean }> = {
  name: 'order-pending',
  text: `
    SELECT id::text, created_at < now() - interval '30 seconds' AS lost FROM orders.orders
    WHERE id = ANY (ARRAY(SELECT id FROM orders.orders WHERE status = 'PENDING' UNION ALL TABLE orders.unacknowledged))
    ORDER BY id LIMIT ${maxPending}`,
};

const costOf = (item: string): string =>
  `(${item} ->> 'quantity')::numeric * (${item} ->> 'priceMinor')::numeric`;

/** The newest orders come first. Most orders have one item, and need no subquery. */
const wrongTotals: Statement<{ ids: string[] | null; count: number }> = {
  name: 'order-wrong-totals',
  text: `
    SELECT (array_agg(id::text ORDER BY id DESC))[:${maxListedViolations}] AS ids, count(*)::int AS count
    FROM orders.orders
    WHERE status = 'CONFIRMED' AND total_minor IS DISTINCT FROM CASE jsonb_array_length(items)
      WHEN 1 THEN ${costOf('items -> 0')}
      ELSE (SELECT coalesce(sum(${costOf('item')}), 0) FROM jsonb_array_elements(items) AS item)
    END`,
};

const pricedOrder: Statement<Order & { added: AddedBranchesRow | null }> = {
  name: 'order-to-repair',
  text: `
    SELECT status, protocol, account_id AS "accountId", items, total_minor AS "totalMinor",
           ${selectAddedBranches} AS added
    FROM orders.orders WHERE id = $1 AND total_minor IS NOT NULL`,
};

/** The books of all orders, from all shards. */
export class OrderAudit implements AuditSource {
  readonly records: OrderRecords;
  private readonly shards: readonly Sql[];

  constructor(...shards: readonly Sql[]) {
    this.shards = shards.map(forDiagnosis);
    this.records = new OrderRecords(shards);
  }

  async summarize(request?: SummarizeRequest): Promise<SummarizeReply> {
    // One after the other: each concurrent statement would open a connection, which keeps its memory for minutes.
    const open = await this.ofAll((shard) => serverFor(shard, request).run(pending, []));
    const prepared = await checkPrepared(...this.shards);
    const ofTotals = await this.checkTotals(request);
    const lost = open.filter((order) => order.lost).map(({ id }) => id);
    const invariant = {
      name: invariantNames.pendingOrders,
      ok: lost.length === 0,
      expected: '0',
      actual: lost.length === 0 ? '0' : `${lost.length}: ${lost.slice(0, 5).join(', ')}`,
      ...(lost.length > 0 && { orders: lost.length, extent: lost.length, isDeadline: true }),
    };
    return {
      laws: [invariant, prepared, ofTotals],
      pendingGids: open.map(({ id }) => id),
      totals: [],
    };
  }

  readPage(request: ReadPageRequest): Promise<ReadPageReply> {
    if (request.book === Book.BRANCHES) return readPage(this.shards, branchesBook(request), request);
    return readPage(this.shards, request.book === Book.STOCK ? stockBook : moneyBook, request);
  }

  async readIntent(gid: string): Promise<ReadIntentReply> {
    const [order] = await this.ofAll((shard) => shard.run(pricedOrder, [gid]));
    if (order === undefined) return { isMismatched: false };
    // An order of an earlier stage has applied its branches one after the other, as a saga does.
    const protocol = isCoordinated(order.protocol) ? order.protocol : 'saga';
    const branches = branchesOf({ ...order, ...fromAddedBranchesRow(order.added) });
    const intent = toWireIntent(order.status, { protocol, branches });
    return { intent, isMismatched: false, doubt: doubtAbout(order) };
  }

  /** The account service debits any total that it is given, so the comparison of the books cannot find a wrong total. */
  private async checkTotals(request?: SummarizeRequest): Promise<SummarizeReply['laws'][number]> {
    const found = await this.ofAll((shard) => serverFor(shard, request).run(wrongTotals, []));
    const ids = found.flatMap((shard) => shard.ids ?? []);
    const orders = found.reduce((sum, { count }) => sum + count, 0);
    return {
      name: invariantNames.orderTotals,
      ok: orders === 0,
      expected: '0 exceptions',
      actual: `${orders} exceptions${orders === 0 ? '' : `: ${ids.slice(0, 5).join(', ')}`}`,
      ...(orders > 0 && { orders, gids: ids.join(' ') }),
    };
  }

  private async ofAll<Row>(read: (shard: Sql) => Promise<Row[]>): Promise<Row[]> {
    return (await Promise.all(this.shards.map(read))).flat();
  }
}

/** A repair must not make money and stock follow an order that is itself wrong. */
function doubtAbout({ status, items, totalMinor }: Order): string | undefined {
  const sumMinor = items.reduce((sum, { quantity, priceMinor = 0 }) => sum + quantity * priceMinor, 0);
  if (status !== 'CONFIRMED' || sumMinor === totalMinor) return undefined;
  return `The order's total is ${totalMinor}, but its items cost ${sumMinor}. Decide what the customer owes, correct the order, and repair again`;
}
