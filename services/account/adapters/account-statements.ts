import type { BatchRow } from '#transactions/participant/fence.js';
import type { Statement } from '#database/postgres/database.js';

/**
 * Statements of the branches that debit accounts. Each one executes a batch of branches, as explained in
 * services/inventory/adapters/stock-statements.ts.
 *
 * Parameters: $1 gids, $2 branches. Those that do the work have $3 accounts and $4 amounts too.
 */

const ofBranch = (table: string, alias: string): string =>
  `${table}.gid = ${alias}.gid AND ${table}.branch = ${alias}.branch`;
const ofTotal = 'id = ANY (ARRAY(SELECT account_id FROM total)) AND id = total.account_id';

/**
 * A branch in the fence locks no account, and the statement returns no row for it. So a repeated message waits
 * for no other order.
 */
const isNew = `(SELECT fence.state FROM account.fence WHERE ${ofBranch('fence', 'asked')}) IS NULL`;

/** Amounts held for other transactions are not available. */
const verdict = (condition: string): string => `
    asked AS MATERIALIZED (
      SELECT gid, branch, account_id, amount_minor, place
      FROM unnest($1::uuid[], $2::smallint[], $3::uuid[], $4::bigint[]) WITH ORDINALITY
        AS asked (gid, branch, account_id, amount_minor, place)
      WHERE ${condition}
    ), held AS MATERIALIZED (
      SELECT id AS account_id, balance_minor - held_minor AS available_minor FROM account.accounts
      WHERE id = ANY (ARRAY(SELECT account_id FROM asked)) ORDER BY id FOR UPDATE
    ), checked AS (
      SELECT place, account_id, amount_minor, available_minor, CASE
          WHEN available_minor IS NULL THEN 'unknown-account'
          WHEN available_minor < amount_minor THEN 'insufficient-funds'
        END AS code
      FROM asked LEFT JOIN held USING (account_id)
    ), verdict AS MATERIALIZED (
      SELECT place, code, code IS NULL AND
        sum(amount_minor) FILTER (WHERE code IS NULL) OVER (PARTITION BY account_id ORDER BY place) > available_minor
          AS waits
      FROM checked
    )`;

const firstVerdict = (state: 'applied' | 'tried'): string => `
    ${verdict(isNew)}, fence AS (
      INSERT INTO account.fence (gid, branch, state, code)
      SELECT gid, branch, CASE WHEN code IS NULL THEN '${state}' ELSE 'refused' END, code
      FROM asked JOIN verdict USING (place) WHERE NOT waits
      ORDER BY gid, branch
      ON CONFLICT DO NOTHING
      RETURNING gid, branch, state, code, account.require_unretired(gid)
    )`;

/** The debits of the branches whose fence was written with this state. */
const debitsOf = (state: 'applied' | 'tried'): string => `
    debit AS MATERIALIZED (
      SELECT asked.gid, asked.branch, account_id, amount_minor
      FROM fence JOIN asked ON ${ofBranch('fence', 'asked')}
      WHERE state = '${state}'
    ), total AS (
      SELECT account_id, sum(amount_minor)::bigint AS amount_minor FROM debit GROUP BY account_id
    )`;

const debited = `
    ${debitsOf('applied')}, debited AS (
      UPDATE account.accounts SET balance_minor = balance_minor - total.amount_minor
      FROM total WHERE ${ofTotal}
    ), entry AS (
      INSERT INTO account.entries (gid, branch, kind, account_id, amount_minor)
      SELECT gid, branch, 'debit', account_id, amount_minor FROM debit
    )`;

const results = `
    SELECT place, state, code FROM fence JOIN asked ON ${ofBranch('fence', 'asked')}`;
const resultsAndWaiting = `${results} UNION ALL SELECT place, 'waiting', NULL FROM verdict WHERE waits`;

export const debit: Statement<BatchRow> = {
  name: 'account-debit',
  text: `WITH ${firstVerdict('applied')}, ${debited} ${resultsAndWaiting}`,
};

export const hold: Statement<BatchRow> = {
  name: 'account-hold',
  text: `
    WITH ${firstVerdict('tried')}, ${debitsOf('tried')}, held_now AS (
      UPDATE account.accounts SET held_minor = held_minor + total.amount_minor
      FROM total WHERE ${ofTotal}
    ), hold AS (
      INSERT INTO account.holds (gid, branch, account_id, amount_minor)
      SELECT gid, branch, account_id, amount_minor FROM debit
    ) ${resultsAndWaiting}`,
};

/** Debits only what the participant of 3PC has aborted alone. */
export const redo: Statement<BatchRow> = {
  name: 'account-redo',
  text: `
    WITH ${verdict('true')}, fence AS (
      UPDATE account.fence AS f SET state = 'applied' FROM asked JOIN verdict USING (place)
      WHERE ${ofBranch('f', 'asked')} AND f.state = 'cancelled' AND verdict.code IS NULL AND NOT verdict.waits
        AND EXISTS (SELECT FROM account.three_phase AS marker
                    WHERE ${ofBranch('marker', 'asked')} AND marker.state = 'aborted')
      RETURNING f.gid, f.branch, f.state, f.code
    ), ${debited}
    ${resultsAndWaiting} UNION ALL SELECT place, 'refused', code FROM verdict WHERE code IS NOT NULL`,
};

const isHeld = `EXISTS (SELECT FROM account.holds AS h WHERE h.gid = ANY ($1::uuid[]) AND ${ofBranch('h', 'f')})`;
const isDebited = `EXISTS (SELECT FROM account.entries AS e WHERE e.gid = ANY ($1::uuid[]) AND ${ofBranch('e', 'f')} AND e.kind = 'debit')`;
const asked = `
    asked AS MATERIALIZED (
      SELECT gid, branch, place FROM unnest($1::uuid[], $2::smallint[]) WITH ORDINALITY AS asked (gid, branch, place)
    )`;

/** Locks the accounts that a query selects, in order. */
const lockedOf = (query: string): string => `
    locked AS MATERIALIZED (
      SELECT FROM account.accounts WHERE id = ANY (ARRAY(${query})) ORDER BY id FOR UPDATE
    )`;
/** Every statement locks accounts before fences. Otherwise a decision could deadlock with a repeated message. */
const afterLocks = '(SELECT count(*) FROM locked) >= 0';
const ofTried = 'SELECT account_id FROM account.holds WHERE gid = ANY ($1::uuid[])';
const ofDone = (states: string): string => `
      SELECT account_id FROM account.entries AS done WHERE gid = ANY ($1::uuid[])
        AND (SELECT state FROM account.fence WHERE ${ofBranch('fence', 'done')}) IN (${states})`;

/** The fence lets only one of a concurrent confirm and cancel have an effect. */
export const confirm: Statement<BatchRow> = {
  name: 'account-confirm',
  text: `
    WITH ${asked}, ${lockedOf(ofTried)}, fence AS (
      UPDATE account.fence AS f SET state = 'confirmed' FROM asked
      WHERE f.gid = ANY ($1::uuid[]) AND ${ofBranch('f', 'asked')} AND f.state = 'tried' AND ${isHeld} AND ${afterLocks}
      RETURNING f.gid, f.branch, f.state, f.code
    ), hold AS (
      DELETE FROM account.holds AS h USING fence
      WHERE h.gid = ANY ($1::uuid[]) AND ${ofBranch('h', 'fence')}
      RETURNING h.gid, h.branch, h.account_id, h.amount_minor
    ), total AS (
      SELECT account_id, sum(amount_minor)::bigint AS amount_minor FROM hold GROUP BY account_id
    ), debited AS (
      UPDATE account.accounts
      SET balance_minor = balance_minor - total.amount_minor, held_minor = held_minor - total.amount_minor
      FROM total WHERE ${ofTotal}
    ), entry AS (
      INSERT INTO account.entries (gid, branch, kind, account_id, amount_minor)
      SELECT gid, branch, 'debit', account_id, amount_minor FROM hold
    ) ${results}`,
};

/** Refunds debits, or releases holds. An applied branch has only debits, a tried one only holds. */
const takeBack = (doneStates: string): string => `
    WITH ${asked}, ${lockedOf(`${ofTried} UNION ALL ${ofDone(doneStates)}`)}, fence AS (
      INSERT INTO account.fence AS f (gid, branch, state)
      SELECT gid, branch, 'cancelled' FROM asked WHERE ${afterLocks} ORDER BY gid, branch
      ON CONFLICT (gid, branch) DO UPDATE SET state = 'cancelled'
      WHERE (f.state IN (${doneStates}) AND ${isDebited}) OR (f.state = 'tried' AND ${isHeld})
      RETURNING f.gid, f.branch, f.state, f.code,
        CASE WHEN NOT ${isHeld} THEN account.require_unretired(f.gid) END
    ), hold AS (
      DELETE FROM account.holds AS h USING fence
      WHERE h.gid = ANY ($1::uuid[]) AND ${ofBranch('h', 'fence')}
      RETURNING h.account_id, h.amount_minor
    ), refund AS (
      INSERT INTO account.entries (gid, branch, kind, account_id, amount_minor)
      SELECT e.gid, e.branch, 'refund', e.account_id, e.amount_minor
      FROM account.entries AS e JOIN fence ON ${ofBranch('e', 'fence')}
      WHERE e.gid = ANY ($1::uuid[]) AND e.kind = 'debit'
      RETURNING account_id, amount_minor
    ), undone AS (
      SELECT account_id, amount_minor AS held_minor, 0 AS debited_minor FROM hold
      UNION ALL SELECT account_id, 0, amount_minor FROM refund
    ), total AS (
      SELECT account_id, sum(held_minor)::bigint AS held_minor, sum(debited_minor)::bigint AS debited_minor
      FROM undone GROUP BY account_id
    ), returned AS (
      UPDATE account.accounts
      SET balance_minor = balance_minor + total.debited_minor, held_minor = accounts.held_minor - total.held_minor
      FROM total WHERE ${ofTotal}
    ) ${results}`;

export const cancel: Statement<BatchRow> = { name: 'account-cancel', text: takeBack("'applied'") };

/** Only a repair takes back what TCC has confirmed. */
export const undo: Statement<BatchRow> = { name: 'account-undo', text: takeBack("'applied', 'confirmed'") };
