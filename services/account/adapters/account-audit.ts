import { invariantNames } from '#contract/invariant-names.js';
import { forDiagnosis, type Sql } from '#database/postgres/sql.js';
import {
  Book,
  type ReadIntentReply,
  type ReadPageReply,
  type ReadPageRequest,
  type SummarizeReply,
  type SummarizeRequest,
} from '#generated/tristate/audit/v1/audit.js';
import {
  checkInvariant,
  checkPrepared,
  serverFor,
  toTotal,
  undecidedAfterSeconds,
  checkUndecided,
  type AuditSource,
  type BookQuery,
  type Invariant,
} from '#transactions/audit/audit.js';
import { readPage } from '#transactions/audit/book-pages.js';
import {
  completedBranches,
  isOfAddedService,
  participantBook,
} from '#transactions/audit/participant-book.js';
import { toWireIntent } from '#transactions/branches/formats.js';
import { InitiatorRecords } from '#transactions/retention/initiator-records.js';
import type { Database, Statement } from '#database/postgres/database.js';
import { PostgresTransfers } from '../transfers/adapters/transfers.js';
import {
  mismatchOfOne,
  movements,
  transferInvariants,
  transferTables,
} from '../transfers/adapters/transfer-books.js';
import { accountLedger } from '../transfers/adapters/account-ledger.js';

/**
 * Amounts that transactions have debited and not refunded. It also shows a second debit of the same
 * transaction, and a refund of another amount. Without the `ORDER BY`, PostgreSQL would keep a buffer for each gid of a
 * page at once, and move some of them to the disk.
 */
const moneyBook: BookQuery = {
  book: Book.MONEY,
  name: 'account-money',
  gids: 'SELECT gid FROM account.entries',
  text: `
    SELECT gid, string_agg(account_id || ':' || amount_minor * times, ',' ORDER BY branch) AS content,
           sum(amount_minor * times)::bigint AS amount_minor
    FROM (${accountLedger.standing}) AS debit
    GROUP BY gid`,
};

const books = {
  schema: 'account',
  ofOrders: moneyBook,
  completed: `
    SELECT gid, branch FROM (${accountLedger.standing}) AS debit
    UNION ALL ${completedBranches('account')}`,
};

/** Money that has left a sender and not reached the receiver yet. After the end of its transfer, it counts as lost. */
const inTransit = `
    SELECT coalesce(-sum(movement.amount_minor), 0) FROM account.transfers JOIN ${movements} ON gid = id
    WHERE status = 'PENDING' AND NOT is_tried`;

/** Money that added services have withdrawn, less their deposits. */
const takenByAdded = `
    SELECT coalesce(-sum(amount_minor), 0) FROM ${movements}
    WHERE NOT is_tried AND ${isOfAddedService('account', 'movement.gid')}`;

/** The sums are `numeric`, which arrives as text, because they can exceed both 2^53 and a `bigint`. */
const totals: Statement<{ opening: string; balances: string; taken: string }> = {
  name: 'account-totals',
  text: `
    SELECT coalesce(sum(opening_balance_minor), 0) AS opening, coalesce(sum(balance_minor), 0) AS balances,
           (SELECT coalesce(sum(CASE kind WHEN 'debit' THEN amount_minor ELSE -amount_minor END), 0)
            FROM account.entries AS entry) + (${inTransit}) + (${takenByAdded}) AS taken
    FROM account.accounts`,
};

const holds: Statement<{ accounts: number; wrong: number; forgotten: number }> = {
  name: 'account-holds-invariant',
  text: `
    WITH hold AS (
      SELECT account_id, amount_minor, at FROM account.holds
      UNION ALL SELECT account_id, greatest(-amount_minor, 0), at FROM ${movements} WHERE is_tried
    ), promised AS (
      SELECT account_id AS id, sum(amount_minor)::bigint AS amount_minor FROM hold GROUP BY account_id
    )
    SELECT count(*)::int AS accounts,
           count(*) FILTER (WHERE held_minor <> coalesce(promised.amount_minor, 0))::int AS wrong,
           (SELECT count(*)::int FROM hold
            WHERE at < now() - interval '${undecidedAfterSeconds} seconds') AS forgotten
    FROM account.accounts LEFT JOIN promised USING (id)`,
};

/** Finds money that was taken from the wrong account, which leaves the sum of all balances right. */
const balanceInvariant: Invariant = {
  name: invariantNames.balances,
  hasAmounts: true,
  violations: `
    SELECT id || ' is off by ' || sum(amount_minor), sum(amount_minor) AS off_by FROM (
      SELECT id, balance_minor - opening_balance_minor AS amount_minor FROM account.accounts
      UNION ALL SELECT account_id, CASE kind WHEN 'debit' THEN amount_minor ELSE -amount_minor END FROM account.entries
      UNION ALL SELECT account_id, -amount_minor FROM ${movements} WHERE NOT is_tried
    ) AS change
    GROUP BY id HAVING sum(amount_minor) <> 0 ORDER BY id DESC`,
};

export class AccountAudit implements AuditSource {
  readonly records: InitiatorRecords;
  private readonly database: Sql;

  constructor(database: Database) {
    this.database = forDiagnosis(database);
    this.records = new InitiatorRecords(database, transferTables);
  }

  async summarize(request?: SummarizeRequest): Promise<SummarizeReply> {
    const sql = serverFor(this.database, request);
    // One after the other: each concurrent statement would open a connection, which keeps its memory for minutes.
    const [sums] = await sql.run(totals, []);
    const [held] = await sql.run(holds, []);
    const prepared = await checkPrepared(this.database);
    const ofBalances = await checkInvariant(sql, balanceInvariant, 'account-balance-invariant');
    const ofTransfers: SummarizeReply['laws'] = [];
    for (const [index, one] of transferInvariants.entries())
      ofTransfers.push(await checkInvariant(sql, one, `transfer-invariant-${index + 1}`));
    const opening = BigInt(sums?.opening ?? 0);
    const balances = BigInt(sums?.balances ?? 0);
    const taken = BigInt(sums?.taken ?? 0);
    const invariant = {
      name: invariantNames.accountTotals,
      ok: balances + taken === opening,
      expected: String(opening),
      actual: String(balances + taken),
    };
    const { accounts = 0, wrong = 0, forgotten = 0 } = held ?? {};
    const holdsInvariant = {
      name: invariantNames.holds,
      ok: wrong === 0,
      expected: `${accounts} accounts`,
      actual: wrong === 0 ? `${accounts} accounts` : `not for ${wrong} of them`,
      ...(wrong > 0 && { extent: wrong }),
    };
    return {
      laws: [
        invariant,
        holdsInvariant,
        checkUndecided('hold', forgotten),
        prepared,
        ...ofTransfers,
        ofBalances,
      ],
      pendingGids: [],
      totals: [toTotal('opening', opening), toTotal('balances', balances), toTotal('taken', taken)],
    };
  }

  readPage(request: ReadPageRequest): Promise<ReadPageReply> {
    return readPage([this.database], participantBook(books, request), request);
  }

  async readIntent(gid: string): Promise<ReadIntentReply> {
    const transfers = new PostgresTransfers(this.database);
    const isMismatched = (await this.database.run(mismatchOfOne, [gid])).length > 0;
    const transfer = await transfers.byId(gid);
    // A local transfer keeps its locks, and so has its branches in the order of 2PC.
    const executed =
      transfer?.protocol === 'local' ? { ...transfer, askedProtocol: '2pc' as const } : transfer;
    return {
      intent: executed && toWireIntent(executed.status, transfers.transactionOf(executed)),
      isMismatched,
    };
  }
}
