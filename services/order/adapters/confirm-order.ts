import { anyRow } from '#database/postgres/sql.js';
import { confirmOrderAction } from '#contract/order/actions.js';
import {
  applyResultOf,
  only,
  type ApplyResult,
  type BranchHandler,
  type BranchKey,
  type Cancellation,
  type Change,
  type FenceState,
} from '#transactions/participant/branch-handler.js';
import { overloadedCode } from '#protocols/commit/messages.js';
import { undoneCode } from '#transactions/participant/branch-message.js';
import type { Sql, Statement } from '#database/postgres/database.js';

interface StatusRow {
  id: string;
  status: 'PENDING' | 'CONFIRMED' | 'REJECTED';
}

/** Code with which the branch of an order refuses, if a failover has lost the order and kept its transaction. */
export const lostOrderCode = 'order-lost';

/** The rows are locked in the order of their ids, so that concurrent batches cannot deadlock. */
const pending = `
    pending AS MATERIALIZED (
      SELECT id FROM orders.orders WHERE id = ANY ($1::uuid[]) AND status = 'PENDING' ORDER BY id FOR UPDATE
    )`;

/** $1 gids. */
const confirm: Statement<StatusRow> = {
  name: 'order-confirm',
  text: `
    WITH ${pending}
    UPDATE orders.orders AS o SET status = 'CONFIRMED' FROM pending
    WHERE o.id = ANY ($1::uuid[]) AND o.id = pending.id RETURNING o.id::text, o.status`,
  hasWritten: anyRow,
};
/**
 * $1 gids, $2 codes. An order that a full coordinator has refused releases its idempotency key. Keys from clients
 * contain no blanks, so no client can send the key that takes its place.
 */
const reject: Statement<StatusRow> = {
  name: 'order-cancel',
  text: `
    WITH ${pending}
    UPDATE orders.orders AS o SET status = 'REJECTED', code = asked.code,
      idempotency_key = CASE asked.code WHEN '${overloadedCode}' THEN 'released ' || o.id ELSE idempotency_key END
    FROM pending JOIN unnest($1::uuid[], $2::text[]) AS asked (id, code) USING (id)
    WHERE o.id = ANY ($1::uuid[]) AND o.id = pending.id RETURNING o.id::text, o.status`,
  hasWritten: anyRow,
};
/** $1 gid, $2 branch. Confirms only an order that the participant of 3PC has aborted alone. */
const redo: Statement<StatusRow> = {
  name: 'order-redo',
  text: `
    UPDATE orders.orders SET status = 'CONFIRMED', code = NULL
    WHERE id = $1 AND status = 'REJECTED' AND code <> '${undoneCode}'
      AND EXISTS (SELECT FROM orders.three_phase WHERE gid = $1 AND branch = $2 AND state = 'aborted')
    RETURNING id::text, status`,
};
/** $1 gid. The only statement that rejects a CONFIRMED order. */
const undo: Statement<StatusRow> = {
  name: 'order-undo',
  text: `
    UPDATE orders.orders SET status = 'REJECTED', code = '${undoneCode}'
    WHERE id = $1 AND code IS DISTINCT FROM '${undoneCode}' RETURNING id::text, status`,
};
/** $1 gids. */
const statuses: Statement<StatusRow> = {
  name: 'order-status',
  text: 'SELECT id::text, status FROM orders.orders WHERE id = ANY ($1::uuid[])',
};

/**
 * The branch that makes an order CONFIRMED, or REJECTED after an abort. The order is its own fence, and
 * reserves nothing: TCC's try only checks that it is still PENDING.
 */
export const confirmOrder: BranchHandler = {
  action: confirmOrderAction,
  schema: 'orders',
  isFinal: true,

  async apply(sql: Sql, branches: readonly BranchKey[]): Promise<ApplyResult[]> {
    const changes = await changeAll(sql, branches, confirm, [gidsOf(branches)]);
    return changes.map(({ fence, fresh }) => (fresh ? { result: 'applied', fresh } : applyResultOf(fence)));
  },

  async try(sql: Sql, branches: readonly BranchKey[]): Promise<ApplyResult[]> {
    const found = await readStatuses(sql, branches);
    return branches.map(({ gid }) =>
      found.get(gid) === 'PENDING'
        ? { result: 'applied', fresh: true }
        : applyResultOf(toFenceState(found.get(gid))),
    );
  },

  async confirm(sql: Sql, branches: readonly BranchKey[]): Promise<Change[]> {
    const changes = await changeAll(sql, branches, confirm, [gidsOf(branches)]);
    return changes.map((change) => (change.fresh ? { fence: { state: 'confirmed' }, fresh: true } : change));
  },

  cancel(sql: Sql, branches: readonly Cancellation[]): Promise<Change[]> {
    return changeAll(sql, branches, reject, [gidsOf(branches), branches.map(({ code }) => code)]);
  },

  forbid(sql: Sql, branch: Cancellation): Promise<Change> {
    return only(this.cancel(sql, [branch]));
  },

  async redo(sql: Sql, branch: BranchKey): Promise<ApplyResult> {
    const [row] = await sql.run(redo, [branch.gid, branch.branch]);
    return row === undefined
      ? applyResultOf(await this.find(sql, branch))
      : { result: 'applied', fresh: true };
  },

  undo(sql: Sql, branch: BranchKey): Promise<Change> {
    return only(changeAll(sql, [branch], undo, [branch.gid]));
  },

  async find(sql: Sql, branch: BranchKey): Promise<FenceState | undefined> {
    return toFenceState((await readStatuses(sql, [branch])).get(branch.gid));
  },
};

/** Runs a statement that decides PENDING orders, and reads the state of the others. */
async function changeAll(
  sql: Sql,
  branches: readonly BranchKey[],
  statement: Statement<StatusRow>,
  values: readonly unknown[],
): Promise<Change[]> {
  const changed = new Map((await sql.run(statement, values)).map(({ id, status }) => [id, status]));
  const others = branches.filter(({ gid }) => !changed.has(gid));
  const found = others.length === 0 ? undefined : await readStatuses(sql, others);
  return branches.map(({ gid }) => {
    const status = changed.get(gid);
    return { fence: toFenceState(status ?? found?.get(gid)), fresh: status !== undefined };
  });
}

async function readStatuses(
  sql: Sql,
  branches: readonly BranchKey[],
): Promise<ReadonlyMap<string, StatusRow['status']>> {
  return new Map((await sql.run(statuses, [gidsOf(branches)])).map(({ id, status }) => [id, status]));
}

const gidsOf = (branches: readonly BranchKey[]): string[] => branches.map(({ gid }) => gid);

function toFenceState(status: StatusRow['status'] | undefined): FenceState | undefined {
  // An order is stored before its transaction begins.
  if (status === undefined) return { state: 'refused', code: lostOrderCode };
  if (status === 'CONFIRMED') return { state: 'applied' };
  return status === 'REJECTED' ? { state: 'cancelled' } : undefined;
}
