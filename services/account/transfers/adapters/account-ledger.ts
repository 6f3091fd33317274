import { Ledger } from '#transactions/participant/ledger.js';
import { movements } from './transfer-books.js';

export const accountLedger = new Ledger({
  schema: 'account',
  entries: 'account.entries',
  reservations: 'account.holds',
  columns: { key: 'account_id', amount: 'amount_minor' },
  kinds: { takes: 'debit', givesBack: 'refund' },
  hasItems: false,
  shortageCode: 'insufficient-funds',
  lock: 'SELECT id AS key FROM account.accounts WHERE id = ANY ($1) ORDER BY id FOR UPDATE',
  change:
    'UPDATE account.accounts SET balance_minor = balance_minor - $2, held_minor = held_minor - $3 WHERE id = $1',
  unexplained: `
    SELECT format('%s has the balance %s with %s held, but its entries give %s with %s held. Money has moved without a '
                  'record, or was only recorded. Decide which is right, correct the account, and repair again',
                  id, balance_minor, held_minor, balance, held) AS doubt
    FROM account.accounts, LATERAL (
      SELECT opening_balance_minor + coalesce(sum(moved), 0) AS balance, coalesce(sum(held), 0) AS held FROM (
        SELECT account_id, CASE kind WHEN 'debit' THEN -amount_minor ELSE amount_minor END, 0::bigint FROM account.entries
        UNION ALL SELECT account_id, 0, amount_minor FROM account.holds
        UNION ALL SELECT account_id, amount_minor, 0 FROM ${movements} WHERE NOT is_tried
        UNION ALL SELECT account_id, 0, greatest(-amount_minor, 0) FROM ${movements} WHERE is_tried
      ) AS recorded (account_id, moved, held) WHERE account_id = id
    ) AS explained
    WHERE id = ANY ($1) AND (balance_minor, held_minor) <> (balance, held)`,
});
