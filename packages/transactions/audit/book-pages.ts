import type { ReadPageReply, ReadPageRequest } from '#generated/tristate/audit/v1/audit.js';
import type { DiagnosticSql, Sql, Statement } from '#database/postgres/sql.js';
import { pendingContent, serverFor, type BookQuery } from './audit.js';
import { gidBefore, minGid, type GidRange } from '../retention/gid-range.js';

/** Maximum number of transactions in a page. It limits the time of a statement and the size of a reply. */
const maxPageSize = 5_000;
/** Number of checksums of a page, a power of two. */
const slotCount = 64;

const slotOfEntry = `uuid_hash(gid) & ${slotCount - 1}`;
const hashOfEntry = `hashtextextended(coalesce(content, ''), uuid_hash_extended(gid, 0))`;

interface SlotRow {
  slot: number;
  checksum: string;
  entries?: string;
}

/** Reads the first page of a range from all databases of a service (see audit.proto). */
export async function readPage(
  databases: readonly DiagnosticSql[],
  book: BookQuery,
  request: ReadPageRequest,
): Promise<ReadPageReply> {
  const shards = databases.map((database) => serverFor(database, request));
  const size = Math.floor(maxPageSize / shards.length);
  const last = minGid(await Promise.all(shards.map((sql) => findEnd(sql, book, request, size))));
  const read = async <Row>(statement: Statement<Row>, ...more: unknown[]): Promise<Row[]> =>
    (await Promise.all(shards.map((sql) => sql.run(statement, [request.first, last, ...more])))).flat();
  const rows = await (request.slots.length === 0
    ? read(checksumsOf(book))
    : read(entriesOf(book), request.slots));
  const sums = Array.from({ length: slotCount }, () => 0n);
  for (const { slot, checksum } of rows) sums[slot] = (sums[slot] ?? 0n) + BigInt(checksum);
  return {
    last,
    checksums: sums.map(String),
    entries: rows.flatMap(({ entries }) => entries ?? []).join('\n'),
  };
}

async function findEnd(
  sql: Sql,
  { name, gids }: BookQuery,
  { first, last }: GidRange,
  size: number,
): Promise<string> {
  const statement: Statement<{ gid: string }> = {
    name: `${name}-page-end`,
    // With an upper bound, PostgreSQL would expect few rows, and might sort the rest of the table for each page.
    text: `SELECT DISTINCT gid FROM (${gids}) AS book WHERE gid >= $1 ORDER BY gid OFFSET $2 LIMIT 1`,
  };
  const [next] = await sql.run(statement, [first, size]);
  return next === undefined || next.gid > last ? last : gidBefore(next.gid);
}

function checksumsOf({ name, text }: BookQuery): Statement<SlotRow> {
  return {
    name: `${name}-page-checksums`,
    text: `
      SELECT ${slotOfEntry} AS slot, sum(${hashOfEntry})::text AS checksum
      FROM (${text}) AS book WHERE gid BETWEEN $1 AND $2 GROUP BY 1`,
  };
}

function entriesOf({ name, text }: BookQuery): Statement<SlotRow> {
  return {
    name: `${name}-page-entries`,
    // Materialized, so that each content is computed once.
    text: `
      WITH page AS MATERIALIZED (
        SELECT * FROM (${text}) AS book WHERE gid BETWEEN $1 AND $2 AND (${slotOfEntry}) = ANY ($3::int[])
      )
      SELECT ${slotOfEntry} AS slot, sum(${hashOfEntry})::text AS checksum,
             string_agg(concat_ws(' ', gid, ${hashOfEntry}, coalesce(amount_minor, 0),
                                  content IS NOT DISTINCT FROM '${pendingContent}'), E'\\n') AS entries
      FROM page GROUP BY 1`,
  };
}
