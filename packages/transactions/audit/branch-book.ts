import {
  Book,
  type ListEntriesReply,
  type ReadPageReply,
  type ReadPageRequest,
  type SummarizeReply,
} from '#generated/tristate/audit/v1/audit.js';
import type { Sql, Statement } from '#database/postgres/sql.js';
import { fencedTables } from '../retention/participant-tables.js';
import { PostgresRecords } from '../retention/postgres-records.js';
import {
  preparedLaw,
  undecidedAfterSeconds,
  undecidedLaw,
  type AuditSource,
  type BookQuery,
} from './audit.js';
import { readPage } from './book-pages.js';
import { readEntries } from './buckets.js';

/** The books of a participant whose handlers come from `defineHandler`: what `verify` and the retention need of it. */
export class BranchBook implements AuditSource {
  readonly records: PostgresRecords;
  private readonly query: BookQuery;
  private readonly undecided: Statement<{ count: number }>;

  constructor(
    private readonly sql: Sql,
    schema: string,
  ) {
    this.records = new PostgresRecords([sql], fencedTables(schema));
    this.query = {
      book: Book.BRANCHES,
      name: `${schema}-branches`,
      gids: `SELECT gid FROM ${schema}.branches`,
      text: `
        SELECT gid, string_agg(action, ',' ORDER BY branch) AS content, 0::bigint AS amount_minor
        FROM ${schema}.branches WHERE NOT is_tried GROUP BY gid`,
    };
    this.undecided = {
      name: `${schema}-undecided-branches`,
      text: `
        SELECT count(*) FROM ${schema}.branches
        WHERE is_tried AND at < now() - interval '${undecidedAfterSeconds} seconds'`,
    };
  }

  async summarize(): Promise<SummarizeReply> {
    const [undecided] = await this.sql.run(this.undecided, []);
    const laws = [undecidedLaw('tried branch', undecided?.count ?? 0), await preparedLaw(this.sql)];
    return { laws, buckets: [], pendingGids: [], totals: [] };
  }

  readPage(request: ReadPageRequest): Promise<ReadPageReply> {
    return readPage([this.sql], this.query, request);
  }

  listEntries(_book: Book, prefixes: readonly string[]): Promise<ListEntriesReply> {
    return readEntries(this.sql, this.query, prefixes);
  }
}
