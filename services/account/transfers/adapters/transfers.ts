import { Problem } from '#contract/errors/problem.js';
import { hasSqlState, sqlState } from '#database/postgres/sql-state.js';
import type { Sql, Statement } from '#database/postgres/sql.js';
import { commitProtocols } from '#protocols/commit/catalogue.js';
import { overloadedCode } from '#protocols/commit/messages.js';
import { abortedAloneCode } from '#protocols/commit/three-phase-commit/participant.js';
import type { NewTransfer, Transfer, Transfers } from '../domain/transfers.js';

export interface TransferRow extends Omit<Transfer, 'code' | 'createdAt'> {
  readonly code: string | null;
  readonly createdAt: Date;
}

const columns = `
    id, from_account_id AS "fromAccountId", to_account_id AS "toAccountId", amount_minor AS "amountMinor",
    idempotency_key AS "idempotencyKey", asked_protocol AS "askedProtocol", protocol, status, code, created_at AS "createdAt"`;

/** Accounts are never deleted. So a transfer without a receiver needs no transaction, which `none` would leave half done. */
const insert: Statement<TransferRow> = {
  name: 'transfer-insert',
  text: `
    INSERT INTO account.transfers
      (id, from_account_id, to_account_id, amount_minor, idempotency_key, asked_protocol, protocol, is_ended, code)
    SELECT $1, $2, $3, $4, $5, $6, $7, is_unknown, CASE WHEN is_unknown THEN 'unknown-receiver' END
    FROM (SELECT NOT EXISTS (SELECT FROM account.accounts WHERE id = $3) AS is_unknown) AS receiver
    WHERE account.require_open_id($1)
    ON CONFLICT (from_account_id, idempotency_key) DO NOTHING RETURNING ${columns}`,
};

/** A transfer that a full coordinator has refused releases its key. Keys from clients contain no blanks. */
const end: Statement<TransferRow> = {
  name: 'transfer-end',
  text: `
    UPDATE account.transfers SET is_ended = true, code = CASE WHEN is_ended THEN code ELSE coalesce($2, code) END,
      idempotency_key = CASE WHEN $2 = '${overloadedCode}' AND NOT is_ended THEN 'released ' || id ELSE idempotency_key END
    WHERE id = $1 RETURNING ${columns}`,
};

const select = (name: string, condition: string): Statement<TransferRow> => ({
  name: `transfer-${name}`,
  text: `SELECT ${columns} FROM account.transfers WHERE ${condition}`,
});
const byId = select('by-id', 'id = $1');
const byKey = select('by-key', 'from_account_id = $1 AND idempotency_key = $2');
const unfinished = select(
  'unfinished',
  `status = 'PENDING' AND protocol = ANY ($3) AND created_at < now() - $1 * interval '1 millisecond' ORDER BY id LIMIT $2`,
);
const recovering = Object.entries(commitProtocols).flatMap(([name, { recovers }]) => (recovers ? name : []));

/** Transfers in PostgreSQL. */
export class PostgresTransfers implements Transfers {
  /** @param reads for requests of users about their own transfers */
  constructor(
    private readonly sql: Sql,
    private readonly reads: Sql = sql,
  ) {}

  /** The result is PENDING, or REJECTED if the receiver does not exist. */
  async add(transfer: NewTransfer): Promise<Transfer | 'duplicate'> {
    const { id, fromAccountId, toAccountId, amountMinor, idempotencyKey, askedProtocol, protocol } = transfer;
    const values = [id, fromAccountId, toAccountId, amountMinor, idempotencyKey, askedProtocol, protocol];
    try {
      return (await this.sql.run(insert, values)).map(toTransfer)[0] ?? 'duplicate';
    } catch (error) {
      if (!hasSqlState(error, sqlState.retired)) throw error;
      throw new Problem(
        'upstream-unavailable',
        'The transfer was not stored: this instance was paused, or its clock is behind, for more than orders.retention',
      );
    }
  }

  /** Records the end of the transaction. @param abortCode undefined if it has committed */
  async end(id: string, abortCode: string | undefined): Promise<Transfer> {
    const [row] = await this.sql.run(end, [id, abortCode ?? null]);
    if (row === undefined) throw new Problem('upstream-unavailable', 'A failover has lost the transfer');
    return toTransfer(row);
  }

  async byId(id: string): Promise<Transfer | undefined> {
    return (await this.reads.run(byId, [id])).map(toTransfer)[0];
  }

  async byKey(fromAccountId: string, idempotencyKey: string): Promise<Transfer | undefined> {
    return (await this.sql.run(byKey, [fromAccountId, idempotencyKey])).map(toTransfer)[0];
  }

  /** PENDING transfers whose protocol recovers, oldest first. */
  async unfinished(olderThanMs: number, limit: number): Promise<Transfer[]> {
    return (await this.sql.run(unfinished, [olderThanMs, limit, recovering])).map(toTransfer);
  }
}

/** A transaction commits without a credit only if its deposit has aborted alone, under 3PC. */
function toTransfer({ code, createdAt, ...row }: TransferRow): Transfer {
  const transfer = { ...row, createdAt: createdAt.toISOString() };
  return row.status === 'REJECTED' ? { ...transfer, code: code ?? abortedAloneCode } : transfer;
}
