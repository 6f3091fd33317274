import { anyRow, xminOfRows } from '#database/postgres/sql.js';
import {
  hasSqlState,
  sqlState,
  type Database,
  type Sql,
  type Statement,
} from '#database/postgres/database.js';
import type { Account, AccountOfOwner, Accounts, NewAccount } from '../domain/accounts.js';

interface AccountRow {
  id: string;
  owner: string;
  password_hash: string;
  balance_minor: number;
}

const insert: Statement<never> = {
  name: 'account-insert',
  text: `
    INSERT INTO account.accounts (id, owner, password_hash, opening_balance_minor, balance_minor)
    VALUES ($1, $2, $3, $4, $4)`,
};

const columns = 'id, owner, password_hash, balance_minor, xmin';
const findById: Statement<AccountRow> = {
  name: 'account-by-id',
  text: `SELECT ${columns} FROM account.accounts WHERE id = $1`,
  writersOf: xminOfRows,
};
/**
 * The callers reveal only that the account exists. Money moves only after its id was confirmed to a customer. So a log-in
 * does not wait for a replica if money has moved, even if the latest debit is unconfirmed.
 */
const findByOwner: Statement<AccountRow & { has_moved: boolean; known_addresses: string[] | null }> = {
  name: 'account-by-owner',
  text: `
    SELECT ${columns}, (balance_minor, held_minor) <> (opening_balance_minor, 0) AS has_moved,
      (SELECT hashes FROM account.known_addresses WHERE account_id = id) AS known_addresses
    FROM account.accounts WHERE owner = $1`,
  writersOf: (rows) => xminOfRows(rows.filter((row) => !row.has_moved)),
};

const maxKnownAddresses = 8;
const rememberAddress: Statement<never> = {
  name: 'account-remember-address',
  text: `
    INSERT INTO account.known_addresses AS known VALUES ($1, ARRAY[$2::text])
    ON CONFLICT (account_id) DO UPDATE SET hashes = ($2::text || array_remove(known.hashes, $2))[:${maxKnownAddresses}]
    RETURNING true`,
  hasWritten: anyRow,
};

/** Accounts in PostgreSQL. */
export class PostgresAccounts implements Accounts {
  /** @param reads for requests of users about their own account */
  constructor(
    private readonly database: Database,
    private readonly reads: Sql = database,
  ) {}

  async add(account: NewAccount): Promise<'added' | 'owner-taken'> {
    try {
      await this.database.run(insert, [
        account.id,
        account.owner,
        account.passwordHash,
        account.openingBalanceMinor,
      ]);
      return 'added';
    } catch (error) {
      if (hasSqlState(error, sqlState.uniqueViolation)) return 'owner-taken';
      throw error;
    }
  }

  async byId(id: string): Promise<Account | undefined> {
    return toAccount(await this.reads.run(findById, [id]));
  }

  /**
   * Without a primary, a replica answers a login. It may lack a new account, so only the primary can report that an
   * owner does not exist.
   */
  async byOwner(owner: string): Promise<AccountOfOwner | undefined> {
    const { members } = this.database;
    const [replica] = members.primaryName() === undefined ? members.replicas() : [];
    const fromReplica = (await replica?.run(findByOwner, [owner])) ?? [];
    const rows = fromReplica.length > 0 ? fromReplica : await this.database.run(findByOwner, [owner]);
    const account = toAccount(rows);
    return account && { ...account, knownAddresses: rows[0]?.known_addresses ?? [] };
  }

  rememberAddress(accountId: string, addressHash: string): void {
    if (this.database.refusal() !== undefined) return;
    // After a failure, the next log-in from this address tries again.
    this.database.run(rememberAddress, [accountId, addressHash]).catch(() => undefined);
  }
}

function toAccount([row]: AccountRow[]): Account | undefined {
  if (row === undefined) return undefined;
  return { id: row.id, owner: row.owner, passwordHash: row.password_hash, balanceMinor: row.balance_minor };
}
