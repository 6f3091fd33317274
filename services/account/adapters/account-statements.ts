import { fencedStatements } from '#transactions/participant/fenced-statements.js';

/** The statements that debit accounts. `debit`, `hold` and `redo` get the accounts in $3, and the amounts in $4. */
const statements = fencedStatements({
  schema: 'account',
  names: { apply: 'debit', try: 'hold' },
  // Amounts that are held for other transactions are not available.
  locked: {
    table: 'account.accounts',
    key: 'id',
    columns: 'id, balance_minor, held_minor, balance_minor - held_minor AS available_minor',
  },
  foreignKey: 'account_id',
  reservations: 'account.holds',
  ledger: { table: 'account.entries', kind: 'debit' },
  items: 'unnest($3::uuid[], $4::bigint[]) WITH ORDINALITY AS item (account_id, amount_minor, place)',
  verdict: `
    checked AS (
      SELECT place, account_id, amount_minor, available_minor, CASE
          WHEN available_minor IS NULL THEN 'unknown-account'
          WHEN available_minor < amount_minor THEN 'insufficient-funds'
        END AS code
      FROM wanted LEFT JOIN locked ON id = account_id
    ), verdict AS MATERIALIZED (
      SELECT place, code, code IS NULL AND available_minor <
        sum(amount_minor) FILTER (WHERE code IS NULL) OVER (PARTITION BY account_id ORDER BY place) AS waits
      FROM checked
    )`,
  apply: `
    total AS (
      SELECT account_id, sum(amount_minor)::bigint AS amount_minor FROM accepted GROUP BY account_id
    ), debited AS (
      UPDATE account.accounts
      SET balance_minor = locked.balance_minor - total.amount_minor, held_minor = locked.held_minor
      FROM total JOIN locked ON locked.id = account_id
      WHERE accounts.id = account_id AND accounts.id = ANY (ARRAY(SELECT account_id FROM total))
    ), entry AS (
      INSERT INTO account.entries (gid, branch, kind, account_id, amount_minor)
      SELECT gid, branch, 'debit', account_id, amount_minor FROM accepted
    )`,
  try: `
    total AS (
      SELECT account_id, sum(amount_minor)::bigint AS amount_minor FROM accepted GROUP BY account_id
    ), held AS (
      UPDATE account.accounts
      SET balance_minor = locked.balance_minor, held_minor = locked.held_minor + total.amount_minor
      FROM total JOIN locked ON locked.id = account_id
      WHERE accounts.id = account_id AND accounts.id = ANY (ARRAY(SELECT account_id FROM total))
    ), hold AS (
      INSERT INTO account.holds (gid, branch, account_id, amount_minor)
      SELECT gid, branch, account_id, amount_minor FROM accepted
    )`,
  confirm: `
    total AS (
      SELECT account_id, sum(amount_minor)::bigint AS amount_minor FROM released GROUP BY account_id
    ), debited AS (
      UPDATE account.accounts
      SET balance_minor = balance_minor - total.amount_minor, held_minor = held_minor - total.amount_minor
      FROM total WHERE id = account_id AND id = ANY (ARRAY(SELECT account_id FROM total))
    ), entry AS (
      INSERT INTO account.entries (gid, branch, kind, account_id, amount_minor)
      SELECT gid, branch, 'debit', account_id, amount_minor FROM released
    )`,
  cancel: `
    undone AS (
      SELECT account_id, amount_minor AS held_minor, 0 AS debited_minor FROM released
      UNION ALL SELECT account_id, 0, amount_minor FROM reversed
    ), total AS (
      SELECT account_id, sum(held_minor)::bigint AS held_minor, sum(debited_minor)::bigint AS debited_minor
      FROM undone GROUP BY account_id
    ), refunded AS (
      UPDATE account.accounts
      SET balance_minor = balance_minor + total.debited_minor, held_minor = accounts.held_minor - total.held_minor
      FROM total WHERE id = account_id AND id = ANY (ARRAY(SELECT account_id FROM total))
    ), entry AS (
      INSERT INTO account.entries (gid, branch, kind, account_id, amount_minor)
      SELECT gid, branch, 'refund', account_id, amount_minor FROM reversed
    )`,
});

export const { apply: debit, try: hold, redo, confirm, cancel, undo } = statements;
