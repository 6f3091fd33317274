import { overloadedCode } from '#protocols/commit/messages.js';
import type { Sql } from '#database/postgres/sql.js';
import { Initiator, type Intent } from '#transactions/initiator/initiator.js';
import { firstTermOf, Terms } from '#transactions/participant/terms.js';
import { RecentTransactions } from '#transactions/runtime/recent-transactions.js';
import { TransactionRuntime } from '#transactions/runtime/transaction-runtime.js';
import { InDoubt } from '#services/coordinator/domain/in-doubt.js';
import { CoordinatorDatabase } from '../simulation/shop/coordinator-database.js';
import { OrderDatabase } from '../simulation/shop/order-database.js';
import { SimulatedCluster } from '../simulation/shop/simulated-cluster.js';
import { replace } from './plant.js';

/** Known bugs in a log, a coordinator and an order service. */

/** The log accepts writes of a replaced coordinator. */
export const logOfEveryTerm = replace<() => boolean>(
  CoordinatorDatabase.prototype,
  'isCurrent',
  () => () => true,
);

/** A late request starts the transaction again. */
export const beginsAgain = replace<(...args: unknown[]) => void>(
  TransactionRuntime.prototype,
  'reply',
  (original) => {
    return function (this: { ended: RecentTransactions<unknown> }, ...args) {
      original.apply(this, args);
      this.ended = new RecentTransactions(1);
    };
  },
);

/** Aborts a transaction for a branch in doubt before the open transactions have been read from the log. */
export const answersBeforeReading = replace<InDoubt['answer']>(InDoubt.prototype, 'answer', (original) => {
  return function (this: InDoubt, inquiry) {
    this.begin();
    return original.call(this, inquiry);
  };
});

/** An order is read again after its transaction, and an error of that statement reaches the customer. */
export const readsAfterOutcome = replace<(...args: unknown[]) => Promise<Intent>>(
  Initiator.prototype,
  'execute',
  (original) => {
    return async function (this: { intents: { database: Sql } }, ...args) {
      const order = await original.apply(this, args);
      await this.intents.database.run({ name: 'order-by-id', text: '' }, [order.id]);
      return order;
    };
  },
);

/** The table of orders has no unique index on the idempotency key. */
export const keyIsNotUnique = replace<() => number[]>(OrderDatabase.prototype, 'withKey', () => () => []);

/** A full coordinator refuses an order, and does not keep a retry from starting it. */
export const forgetsOverload = replace<InDoubt['refuse']>(
  InDoubt.prototype,
  'refuse',
  () => () => Promise.resolve({ outcome: 'aborted', code: overloadedCode }),
);

/** A cluster acknowledges commits that its replica lacks. */
export const asynchronousReplica = replace<() => boolean>(
  SimulatedCluster.prototype,
  'waitsForReplica',
  () => () => false,
);

/** A service acts on what it has read, without waiting until a replica has it. */
export const trustsUnconfirmed = replace<SimulatedCluster['commit']>(
  SimulatedCluster.prototype,
  'commit',
  (original) => {
    return function <Result>(this: SimulatedCluster, statement: string, execute: () => Result) {
      return statement === 'confirm-earlier-writes'
        ? execute()
        : (original.call(this, statement, execute) as Result);
    };
  },
);

/** A participant takes the epoch of its own cluster for that of the coordinator's. */
export const mixesEpochs = replace<(epoch: number) => void>(Terms.prototype, 'endTermsBefore', () => {
  return function (this: Terms, epoch) {
    this.learn(firstTermOf(epoch) - 1);
  };
});
