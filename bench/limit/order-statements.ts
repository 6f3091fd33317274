import type { Logger } from '#service-kit/logging/logger.js';
import type { Metrics } from '#service-kit/metrics/metrics.js';
import type { BranchHandler, BranchKey } from '#transactions/participant/branch-handler.js';
import { threePhaseName } from '#transactions/participant/three-phase-branches.js';
import { ThreePhaseMarkers } from '#transactions/participant/three-phase-markers.js';
import type { Transaction } from '#transactions/runtime/transaction-runtime.js';
import type { LogRecord } from '#protocols/commit/messages.js';
import { debitAccount } from '#services/account/adapters/debit-account.js';
import { GroupCommitLog } from '#services/coordinator/adapters/transaction-log.js';
import { reserveStock } from '#services/inventory/adapters/reserve-stock.js';
import { branchesOf } from '#services/order/domain/branches.js';
import type { PricedOrder } from '#services/order/domain/order-execution.js';
import { isCoordinated } from '#services/order/domain/orders.js';
import { confirmOrder } from '#services/order/adapters/confirm-order.js';
import { acknowledgeOrders, insertOrder } from '#services/order/adapters/orders.js';
import { RecordingSql, type RecordedStatement } from './recording-sql.js';

/** Records of an order that does not diverge. */
type LoggedKind = Exclude<LogRecord['kind'], 'diverged'>;

/** Statements of one branch, by step. */
export interface BranchStatements {
  readonly apply: RecordedStatement;
  readonly try: RecordedStatement;
  readonly confirm: RecordedStatement;
  readonly preCommit: RecordedStatement;
}

/** All statements of a confirmed order, as the services send them. */
export interface OrderStatements {
  readonly insert: RecordedStatement;
  /** The last statement under TCC, 2PC and 3PC. */
  readonly acknowledge: RecordedStatement;
  /** In the order of the saga. */
  readonly branches: readonly BranchStatements[];
  /** Records that the coordinator writes together. */
  readonly log: (...kinds: LoggedKind[]) => Promise<RecordedStatement>;
}

/** Gets the statements from the code of the services, by running it with a recorder. */
export async function recordOrder(order: PricedOrder): Promise<OrderStatements> {
  // The account's id contains a variable of pgbench, which the schema of a payload rejects.
  const validId = '00000000-0000-7000-8000-000000000000';
  const text = JSON.stringify(branchesOf({ ...order, accountId: validId }));
  const branches = JSON.parse(text.replaceAll(validId, order.accountId)) as ReturnType<typeof branchesOf>;
  const handlers: BranchHandler[] = [reserveStock(() => undefined), debitAccount, confirmOrder];
  const protocol = isCoordinated(order.protocol) ? order.protocol : 'saga';
  const transaction: Transaction = { gid: order.id, protocol, branches, correlationId: order.id };
  return {
    insert: await recordOne((sql) => insertOrder(sql, order)),
    acknowledge: await recordOne((sql) => acknowledgeOrders(sql, [order])),
    branches: await Promise.all(
      handlers.map((handler, branch) =>
        recordBranch(handler, { gid: order.id, branch }, branches[branch]?.payload),
      ),
    ),
    log: (...kinds) => recordOne((sql) => writeLog(sql, transaction, kinds)),
  };
}

async function recordBranch(
  handler: BranchHandler,
  key: BranchKey,
  payload: unknown,
): Promise<BranchStatements> {
  const markers = new ThreePhaseMarkers(handler.schema);
  return {
    apply: await recordOne((sql) => handler.apply(sql, [{ ...key, payload }])),
    try: await recordOne((sql) => handler.try(sql, [{ ...key, payload }])),
    confirm: await recordOne((sql) => handler.confirm(sql, [key])),
    preCommit: await recordOne((sql) => markers.mark(sql, key, threePhaseName(key), 'pre-committed')),
  };
}

/** Statement that `work` sends; it must be exactly one. */
export async function recordOne(work: (sql: RecordingSql) => Promise<unknown>): Promise<RecordedStatement> {
  const sql = new RecordingSql();
  await work(sql);
  const [statement, ...more] = sql.statements;
  if (statement === undefined || more.length > 0) throw new Error('A step of an order is one statement');
  return statement;
}

/** All records except the last wait for the last one, which is forced: they are written together. */
async function writeLog(
  sql: RecordingSql,
  transaction: Transaction,
  kinds: readonly LoggedKind[],
): Promise<void> {
  const counter = { inc: () => undefined };
  const metrics = { logRecords: counter, logWrites: counter } as unknown as Metrics;
  const log = new GroupCommitLog({
    sql,
    term: 0,
    termEnded: () => undefined,
    metrics,
    logger: { error: () => undefined } as unknown as Logger,
  });
  await Promise.all(
    kinds.map((kind, index) => {
      const record: LogRecord = kind === 'abort' ? { kind, code: '' } : { kind };
      return log.append(transaction, record, index === kinds.length - 1);
    }),
  );
}
