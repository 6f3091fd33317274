import {
  Book,
  type ReadIntentReply,
  type ReadPageReply,
  type ReadPageRequest,
} from '#generated/tristate/audit/v1/audit.js';
import type { ReadProgressReply, ReadProgressRequest } from '#generated/tristate/retention/v1/retention.js';
import type { Sql } from '#database/postgres/sql.js';
import {
  nameLiteral,
  pendingContent,
  statementName,
  type BookQuery,
  type Invariant,
} from '../audit/audit.js';
import { readPage } from '../audit/book-pages.js';
import { BranchBook } from '../audit/branch-book.js';
import { toWireIntent } from '../branches/formats.js';
import { InitiatorRecords } from '../retention/initiator-records.js';
import { nothingStaysPending } from './intent-table.js';
import type { StoredIntent } from './service-intents.js';

class IntentRecords extends InitiatorRecords {
  override async readProgress(request: ReadProgressRequest): Promise<ReadProgressReply> {
    return { ...(await super.readProgress(request)), hasIntents: true };
  }
}

/** The books of an added service that begins transactions: those of a participant, and its intents. */
export class IntentBook extends BranchBook {
  constructor(sql: Sql, schema: string, invariants: readonly Invariant[] = []) {
    const all = [nothingStaysPending('transaction', `${schema}.intents`), ...invariants];
    super(sql, schema, all, new IntentRecords(sql, { schema, table: 'intents' }));
  }

  override readPage(request: ReadPageRequest): Promise<ReadPageReply> {
    if (request.book !== Book.INTENTS) return super.readPage(request);
    return readPage([this.sql], this.intentsAt(nameLiteral(request.participant)), request);
  }

  async readIntent(gid: string): Promise<ReadIntentReply> {
    const { schema } = this;
    const text = `SELECT status, protocol, branches FROM ${schema}.intents WHERE id = $1`;
    const [stored] = await this.sql.run<StoredIntent>({ name: `${schema}-intent-to-repair`, text }, [gid]);
    return { intent: stored && toWireIntent(stored.status, stored), isMismatched: false };
  }

  private intentsAt(participant: string): BookQuery {
    const { schema } = this;
    // Arrays count from 1, and branches from 0.
    const branches = `
      SELECT string_agg((place - 1)::text, ',' ORDER BY place) FROM unnest(array_positions(participants, ${participant})) AS place`;
    return {
      book: Book.INTENTS,
      name: statementName(`${schema}-intents`, participant),
      gids: `SELECT id AS gid FROM ${schema}.intents`,
      text: `
        SELECT id AS gid, CASE status WHEN 'PENDING' THEN '${pendingContent}' ELSE (${branches}) END AS content,
               0::bigint AS amount_minor
        FROM ${schema}.intents WHERE status <> 'REJECTED' AND ${participant} = ANY (participants)`,
    };
  }
}
