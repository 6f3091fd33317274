import type {
  ListUnsettledReply,
  ListUnsettledRequest,
  ReadProgressReply,
  ReadProgressRequest,
} from '#generated/tristate/retention/v1/retention.js';
import type { Sql } from '#database/postgres/sql.js';
import type { Invariant } from '#transactions/audit/audit.js';
import { fencedTables } from '#transactions/retention/participant-tables.js';
import { PostgresRecords } from '#transactions/retention/postgres-records.js';
import { depositAction, withdrawAction } from '../domain/branches.js';

/** The amounts that branches of transfers have reserved (`is_tried`) or moved. A withdrawal is negative. */
export const movements = `(
    SELECT gid, is_tried, at, (payload ->> 'accountId')::uuid AS account_id,
           (payload ->> 'amountMinor')::bigint * CASE action WHEN '${withdrawAction.name}' THEN -1 ELSE 1 END AS amount_minor
    FROM account.branches WHERE action IN ('${withdrawAction.name}', '${depositAction.name}')
  ) AS movement`;

/** Ended transfers whose movements do not match their status, and movements without a transfer. */
const mismatches = (ofGids: (column: string) => string): string => `
    SELECT coalesce(id, gid) AS gid, status
    FROM (SELECT * FROM account.transfers WHERE ${ofGids('id')}) AS transfer FULL JOIN (
      SELECT gid, array_agg(account_id ORDER BY amount_minor) AS accounts,
             array_agg(amount_minor ORDER BY amount_minor) AS amounts, bool_or(is_tried) AS is_tried
      FROM ${movements} WHERE ${ofGids('gid')} GROUP BY gid
    ) AS moved ON gid = id
    WHERE CASE status
      WHEN 'PENDING' THEN false
      WHEN 'CONFIRMED' THEN (accounts, amounts, is_tried)
        IS DISTINCT FROM (ARRAY[from_account_id, to_account_id], ARRAY[-amount_minor, amount_minor], false)
      ELSE gid IS NOT NULL
    END`;

export const transferInvariants: readonly Invariant[] = [
  {
    name: 'every CONFIRMED transfer moved exactly its amount, and all money moved has such a transfer',
    violations: `
      SELECT gid || CASE status WHEN 'CONFIRMED' THEN ' is confirmed but not moved exactly'
                                ELSE ' was taken without a confirmed transfer' END
      FROM (${mismatches(() => 'true')}) AS mismatch`,
  },
  {
    name: 'no transfer is PENDING for more than 30 s',
    violations: `SELECT id FROM account.transfers WHERE status = 'PENDING' AND created_at < now() - interval '30 seconds'`,
  },
];

const unsettled = `
    SELECT id AS gid FROM account.transfers, asked
    WHERE id BETWEEN $1 AND $2 AND (status = 'PENDING' OR NOT (has_coordinator OR protocol = 'local'))
    UNION ALL SELECT gid FROM (${mismatches((column) => `${column} BETWEEN $1 AND $2`)}) AS mismatch`;

const latest = { name: 'transfer-latest', text: 'SELECT id FROM account.transfers ORDER BY id DESC LIMIT 1' };
const closeIds = { name: 'transfer-close-ids', text: 'SELECT account.close_ids($1)' };

/** The working records of the account service, which begins transactions of its own. */
export class AccountRecords extends PostgresRecords {
  constructor(sql: Sql) {
    const tables = fencedTables('account');
    super([sql], { ...tables, unsettled: `${tables.unsettled} UNION ALL ${unsettled}` });
  }

  override async readProgress(request: ReadProgressRequest): Promise<ReadProgressReply> {
    const [row] = await this.runOnAll<{ id: string }>(latest, []);
    return { ...(await super.readProgress(request)), ...(row !== undefined && { latestBegun: row.id }) };
  }

  /** Closes the range first, so that no transfer can begin in it afterwards. */
  override async listUnsettled(request: ListUnsettledRequest): Promise<ListUnsettledReply> {
    await this.runOnAll(closeIds, [request.last]);
    return super.listUnsettled(request);
  }
}
