import type { ListEntriesReply, SummarizeReply } from '#generated/tristate/audit/v1/audit.js';
import { Problem } from '#contract/errors/problem.js';
import type { Sql, Statement } from '#database/postgres/sql.js';
import { pendingContent, type BookQuery } from './audit.js';

// Buckets serve `tristate rpc call`, and a control plane of version 0.1 during an upgrade. The invariants use pages.

interface BucketRow {
  prefix: string;
  entries: number;
  checksum: string;
}

interface EntryRow {
  gid: string;
  content: string;
  amount_minor: number;
}

/** Maximum number of buckets or entries that are read from a book. */
const maxRows = 20_000;

const hasEnded = `content IS DISTINCT FROM '${pendingContent}'`;

/** How many digits of a gid, written as a UUID, name its bucket: nine and the hyphen between them. */
const prefixLength = 10;

export async function readBuckets(
  sql: Sql,
  { book, name, text }: BookQuery,
): Promise<SummarizeReply['buckets']> {
  const statement: Statement<BucketRow> = {
    name: `${name}-buckets`,
    text: `
      SELECT left(gid::text, ${prefixLength}) AS prefix, count(*)::int AS entries,
             sum(hashtextextended(gid::text || content, 0))::text AS checksum
      FROM (${text}) AS book WHERE ${hasEnded} GROUP BY 1 LIMIT ${maxRows + 1}`,
  };
  return requireComplete(await sql.run(statement, []), 'set withoutBuckets').map((row) => ({ book, ...row }));
}

/** Merges the books of several databases: the checksum of a bucket is the sum over all its entries. */
export function mergeBuckets(buckets: SummarizeReply['buckets']): SummarizeReply['buckets'] {
  const merged = new Map<string, SummarizeReply['buckets'][number]>();
  for (const bucket of buckets) {
    const name = `${bucket.book} ${bucket.prefix}`;
    const other = merged.get(name);
    merged.set(
      name,
      other === undefined
        ? bucket
        : {
            ...bucket,
            entries: bucket.entries + other.entries,
            checksum: String(BigInt(bucket.checksum) + BigInt(other.checksum)),
          },
    );
  }
  return [...merged.values()];
}

export async function readEntries(
  sql: Sql,
  { name, text }: BookQuery,
  prefixes: readonly string[],
): Promise<ListEntriesReply> {
  const statement: Statement<EntryRow> = {
    name: `${name}-entries`,
    text: `
      SELECT gid::text, content, amount_minor FROM (${text}) AS book
      WHERE left(gid::text, ${prefixLength}) = ANY ($1) AND ${hasEnded} LIMIT ${maxRows + 1}`,
  };
  const rows = requireComplete(await sql.run(statement, [prefixes]), 'ask for fewer prefixes');
  return {
    entries: rows.map((row) => ({ gid: row.gid, content: row.content, amountMinor: row.amount_minor })),
  };
}

function requireComplete<Row>(rows: Row[], advice: string): Row[] {
  if (rows.length <= maxRows) return rows;
  throw new Problem('validation-failed', `The reply would have more than ${maxRows} rows: ${advice}`);
}
