import type { DatabaseConfig } from '#database/config.js';
import { openContextDatabases } from '#database/contexts/context-databases.js';
import { withConnections, type Connect } from '#database/evolve/connections.js';
import {
  countSettled,
  findHalfDone,
  resumeAll,
  type SettledOrders,
} from '#database/evolve/half-done-orders.js';
import { movesBetween, type Placement } from '#database/evolve/moves.js';
import { findUnwritable, moveStopped } from '#database/evolve/stopped-move.js';
import { newClient } from '#database/postgres/connect.js';
import { connectionOptions } from '#database/postgres/connection-options.js';
import { migrate } from '#database/postgres/migrations.js';
import type { Logger } from '#service-kit/logging/logger.js';
import { Metrics } from '#service-kit/metrics/metrics.js';
import { debitAccount } from '#services/account/account.module.js';
import { reserveStock } from '#services/inventory/inventory.module.js';
import { settleOrder } from '#services/order/order.module.js';
import { monolithMigrations } from './monolith.module.js';

export interface CarryOptions {
  readonly from: Placement;
  /** These databases must exist. */
  readonly to: Placement;
  readonly toStage: number;
  /** Connection string of the primary, for the owner of the database. */
  readonly urlOf: (database: string) => string;
  readonly logger: Logger;
}

export interface CarriedData {
  readonly outcome: 'copied' | 'already-done' | 'nothing-to-move';
  readonly rowsMoved: number;
  readonly halfDoneOrders: SettledOrders;
  /** Tables, columns and other objects that a user has added to the former databases. They stay there. */
  readonly ownObjects: readonly string[];
}

const firstStageWithCoordinator = 10;
const connectTimeoutMs = 10_000;
const noOrders = { finished: 0, cancelled: 0 };

/**
 * Carries the data to the databases of a later stage, before that stage starts. Processes of the earlier stage may still
 * run: their writes wait, and then fail. It may be interrupted, and repeated.
 *
 * @throws Error if a target has customers' data, if the copy fails, or if the new databases accept no writes
 */
export async function carryData(options: CarryOptions): Promise<CarriedData> {
  const { from, to, toStage, urlOf, logger } = options;
  const moves = movesBetween(from, to);
  if (moves.length === 0)
    return { outcome: 'nothing-to-move', rowsMoved: 0, halfDoneOrders: noOrders, ownObjects: [] };
  for (const move of moves)
    for (const database of [...move.from, ...move.to])
      for (const { schema, directory, table } of monolithMigrations.filter(
        (one) => one.schema === move.context,
      ))
        await migrate({ connectionString: urlOf(database) }, schema, directory, logger, table);
  const connect: Connect = async (database) => {
    const client = newClient({
      ...connectionOptions(urlOf(database)),
      application_name: 'evolve',
      connectionTimeoutMillis: connectTimeoutMs,
    });
    await client.connect();
    return client;
  };
  const moved = await moveStopped(connect, moves, toStage).catch(async (error: Error) => {
    const unwritable = await findUnwritable(connect, moves, 'from');
    const state =
      unwritable.length === 0
        ? 'The former stage accepts writes.'
        : `The former stage cannot write to ${unwritable.join(', ')}.`;
    throw new Error(`${error.message} ${state}`, { cause: error });
  });
  const unwritable = await findUnwritable(connect, moves, 'to');
  if (unwritable.length > 0)
    throw new Error(`The data has moved, but stage ${toStage} cannot write to ${unwritable.join(', ')}.`);
  const halfDoneOrders =
    toStage < firstStageWithCoordinator ? noOrders : await settleOrders(connect, options);
  return { ...moved, halfDoneOrders };
}

/** Works in the targets, on the orders that the sources have left PENDING. Later orders belong to the coordinator. */
function settleOrders(connect: Connect, { from, to, urlOf, logger }: CarryOptions): Promise<SettledOrders> {
  const configsOf = (names: readonly string[]): DatabaseConfig[] =>
    names.map((name) => ({ connectionString: urlOf(name), poolSize: 4, members: [], maxReplicaLagMs: 0 }));
  const contexts = {
    account: configsOf(to.account),
    inventory: configsOf(to.inventory),
    orders: configsOf(to.orders),
  };
  const name = 'carry-data';
  return withConnections(connect, async (connections) => {
    const ids = await findHalfDone(connections, from.orders);
    if (ids.length === 0) return noOrders;
    const databases = openContextDatabases(
      { name, database: contexts.account[0], contexts },
      { level: 'strong', readYourWrites: 'token', windowMs: 0, waitMs: 0 },
      { metrics: new Metrics({ service: name, process: name }), logger, currentReading: () => undefined },
    );
    try {
      await resumeAll(ids, (id) =>
        settleOrder(id, databases, [reserveStock(() => undefined), debitAccount], logger),
      );
    } finally {
      await databases.close();
    }
    const settled = await countSettled(connections, to.orders, ids);
    const left = ids.length - settled.finished - settled.cancelled;
    if (left > 0) throw new Error(`${left} orders are still half done. Repeat this step.`);
    return settled;
  });
}
