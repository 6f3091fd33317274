import type { ContextDatabases } from '#database/contexts/context-databases.js';
import type { Logger } from '#service-kit/logging/logger.js';
import { Trace } from '#service-kit/trace/trace.js';
import type { BranchHandler } from '#transactions/participant/branch-handler.js';
import { BestEffortExecution } from '../../domain/best-effort-execution.js';
import { OrderTrace } from '../../domain/order-trace.js';
import { confirmOrder } from '../confirm-order.js';
import { LocalBranchCalls } from './local-branch-calls.js';
import { openOrders } from '../sharded-orders.js';

const deadlineMs = 30_000;

/**
 * Finishes or cancels a PENDING order while no service runs.
 * @param others handlers of the branches in inventory and account
 */
export async function settleOrder(
  id: string,
  databases: ContextDatabases,
  others: readonly BranchHandler[],
  logger: Logger,
): Promise<void> {
  const orders = openOrders(databases.orders);
  const order = await orders.byId(id);
  if (order?.status !== 'PENDING') return;
  if (order.totalMinor === null) return orders.rejectUnpriced(id, 'participant-unavailable');
  const handler = (action: string): BranchHandler => {
    const found = [...others, confirmOrder].find((one) => one.action.name === action);
    if (found === undefined) throw new Error(`There is no handler of ${action}`);
    return found;
  };
  const trace = new OrderTrace(new Trace('settle-order'));
  const calls = new LocalBranchCalls(databases, { handler }, trace, logger);
  await new BestEffortExecution(orders, calls, trace, logger).resume(order, Date.now() + deadlineMs);
}
