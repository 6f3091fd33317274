import type {
  ListUnsettledReply,
  ListUnsettledRequest,
  ReadProgressReply,
  ReadProgressRequest,
} from '#generated/tristate/retention/v1/retention.js';
import type { Sql, Statement } from '#database/postgres/sql.js';
import { fencedTables } from './participant-tables.js';
import { PostgresRecords } from './postgres-records.js';

interface InitiatorTables {
  readonly schema: string;
  /** The table of its intents. */
  readonly table: string;
  /** A query for further unsettled gids, as in WorkingTables. */
  readonly unsettled?: string;
}

/** The working records of a participant that also begins transactions. A PENDING intent holds back its retirement. */
export class InitiatorRecords extends PostgresRecords {
  private readonly latest: Statement<{ id: string }>;
  private readonly closeIds: Statement<unknown>;

  constructor(sql: Sql, { schema, table, unsettled }: InitiatorTables) {
    const tables = fencedTables(schema);
    const pending = `SELECT id FROM ${schema}.${table} WHERE id BETWEEN $1 AND $2 AND status = 'PENDING'`;
    super([sql], {
      ...tables,
      unsettled: [tables.unsettled, pending, unsettled ?? []].flat().join(' UNION ALL '),
    });
    this.latest = {
      name: `${schema}-latest-intent`,
      isBackground: true,
      text: `SELECT id FROM ${schema}.${table} ORDER BY id DESC LIMIT 1`,
    };
    this.closeIds = { name: `${schema}-close-ids`, text: `SELECT ${schema}.close_ids($1)` };
  }

  override async readProgress(request: ReadProgressRequest): Promise<ReadProgressReply> {
    const [row] = await this.runOnAll(this.latest, []);
    return { ...(await super.readProgress(request)), ...(row !== undefined && { latestBegun: row.id }) };
  }

  /** Closes the range first, so that no transaction can begin in it afterwards. */
  override async listUnsettled(request: ListUnsettledRequest): Promise<ListUnsettledReply> {
    await this.runOnAll(this.closeIds, [request.last]);
    return super.listUnsettled(request);
  }
}
