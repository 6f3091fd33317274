import type {
  Book,
  ListEntriesReply,
  ReadPageReply,
  ReadPageRequest,
  SummarizeReply,
  SummarizeRequest,
} from '#generated/tristate/audit/v1/audit.js';
import type { Sql, Statement } from '#database/postgres/database.js';
import type { WorkingRecords } from '../retention/working-records.js';

/** A service's books, for checking the invariants (see audit.proto). */
export interface AuditSource {
  /** The rows that can be deleted when the books of all services agree on their transaction. */
  readonly records: WorkingRecords;
  summarize(request?: SummarizeRequest): Promise<SummarizeReply>;
  readPage(request: ReadPageRequest): Promise<ReadPageReply>;
  listEntries(book: Book, prefixes: readonly string[]): Promise<ListEntriesReply>;
}

/** The books of this process. */
export class Audit {
  private readonly local = new Map<string, AuditSource>();

  register(service: string, source: AuditSource): void {
    this.local.set(service, source);
  }

  sources(): ReadonlyMap<string, AuditSource> {
    return this.local;
  }
}

/** A book is a query with the columns gid, content and amount_minor; `name` names its statements. */
export interface BookQuery {
  readonly book: Book;
  readonly name: string;
  readonly text: string;
  /** A query with the column gid that reads only an index. It has at least the gids of the book. */
  readonly gids: string;
}

/** Content of a PENDING order. It equals no entry of another service. */
export const pendingContent = 'PENDING';

const forgottenPrepared: Statement<{ forgotten: number }> = {
  name: 'audit-prepared',
  text: `
    SELECT count(*)::int AS forgotten FROM pg_prepared_xacts
    WHERE database = current_database() AND prepared < now() - interval '5 seconds'`,
};

/**
 * A prepared transaction holds locks, so each must be decided.
 *
 * @param databases of the service
 */
export async function preparedLaw(...databases: readonly Sql[]): Promise<SummarizeReply['laws'][number]> {
  const found = await Promise.all(databases.map((sql) => sql.run(forgottenPrepared, [])));
  const forgotten = found.flat().reduce((sum, row) => sum + row.forgotten, 0);
  return {
    name: 'no transaction is left prepared for more than 5 s',
    ok: forgotten === 0,
    expected: '0',
    actual: String(forgotten),
  };
}

/** Every hold or reservation must be confirmed or cancelled. */
export function undecidedLaw(of: string, forgotten: number): SummarizeReply['laws'][number] {
  return {
    name: `no ${of} is left undecided for more than ${undecidedAfterSeconds} s`,
    ok: forgotten === 0,
    expected: '0',
    actual: String(forgotten),
  };
}

/** Longer than a takeover (2 s), a participant's inquiry (3 s) and the decision after it. */
export const undecidedAfterSeconds = 10;
