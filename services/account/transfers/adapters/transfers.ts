import type { Sql, Statement } from '#database/postgres/sql.js';
import { commitProtocols } from '#protocols/commit/catalogue.js';
import type { TransactionRequest } from '#transactions/client/coordinator-client.js';
import type { Intents } from '#transactions/initiator/initiator.js';
import { IntentTable, type IntentRow } from '#transactions/initiator/intent-table.js';
import { branchesOf } from '../domain/branches.js';
import type { NewTransfer, Transfer, Transfers } from '../domain/transfers.js';

export type TransferRow = IntentRow<Transfer>;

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

/** Transfers in PostgreSQL. */
export class PostgresTransfers
  extends IntentTable<Transfer>
  implements Transfers, Intents<NewTransfer, Transfer>
{
  /** @param reads for requests of users about their own transfers */
  constructor(sql: Sql, reads?: Sql) {
    super(
      { noun: 'transfer', table: 'account.transfers', ownerColumn: 'from_account_id', columns },
      sql,
      reads,
    );
  }

  /** The result is PENDING, or REJECTED if the receiver does not exist. */
  add(transfer: NewTransfer): Promise<Transfer | 'duplicate'> {
    const { id, fromAccountId, toAccountId, amountMinor, idempotencyKey, askedProtocol, protocol } = transfer;
    return this.insert(insert, [
      id,
      fromAccountId,
      toAccountId,
      amountMinor,
      idempotencyKey,
      askedProtocol,
      protocol,
    ]);
  }

  transactionOf(transfer: Transfer): Pick<TransactionRequest, 'protocol' | 'branches'> {
    const { askedProtocol: protocol } = transfer;
    return { protocol, branches: branchesOf(transfer, commitProtocols[protocol].prepares) };
  }
}
