import type { Database } from '#database/postgres/database.js';
import type { BranchDatabase } from '#transactions/participant/branch-database.js';
import type { Participant } from '#transactions/participant/participant.js';
import { Coverage } from '../simulation/kernel/coverage.js';
import { ProcessLife } from '../simulation/kernel/process-life.js';
import { inOwnTurn } from '../simulation/kernel/promise-callbacks.js';
import { Random } from '../simulation/kernel/random.js';
import { SimulatedProcess } from '../simulation/kernel/simulated-process.js';
import { World } from '../simulation/kernel/world.js';
import { OrderDatabase } from '../simulation/shop/order-database.js';
import { actionNames, gidOf, orderBranch } from '../simulation/shop/orders-to-place.js';
import { ParticipantConnection } from '../simulation/shop/participant-connection.js';
import { ParticipantDatabase } from '../simulation/shop/participant-database.js';
import {
  confirm,
  debit,
  newBranch,
  newPendingOrder,
  reserve,
  type ActionName,
  type BranchFixture,
} from '../integration/branch-fixtures.js';
import { newParticipantForTest } from '../integration/participant-for-test.js';
import { withdraw } from '../integration/plain-handlers.js';
import { newMetricsForTest } from '../integration/postgres-for-test.js';

/** A new branch at the shop's participant. */
export interface BranchUnderTest extends BranchFixture {
  readonly database: BranchDatabase;
  readonly participant: Participant;
  /** Leaves the marker of a participant of 3PC that has aborted the branch alone. */
  markAborted(): Promise<unknown>;
}

/** Runs a test with a new branch. `refuses`: its work is impossible. */
export type Backend = (
  action: ActionName,
  refuses: boolean,
  test: (branch: BranchUnderTest) => Promise<void>,
) => Promise<void>;

const metrics = newMetricsForTest();

export function onPostgres(open: () => Database): Backend {
  return async (action, refuses, test) => {
    const database = open();
    const participant = newParticipantForTest(database, { metrics });
    const branch = await newBranch[action](database, refuses);
    const { schema } = participant.handler(branch.action.action);
    const mark = `INSERT INTO ${schema}.three_phase (gid, branch, state) VALUES ('${branch.gid}', 0, 'aborted')`;
    return test({ ...branch, database, participant, markAborted: () => database.command('mark', mark) });
  };
}

/**
 * Returns a backend that replaces the debit action, whose handler executes branches in batches, with the action
 * `withdraw`, whose plain handler is built by `defineHandler`.
 */
export function onPlainHandler(open: () => Database): Backend {
  return (action, refuses, test) =>
    onPostgres(open)(action, refuses, (branch) => {
      branch.participant.register(withdraw);
      return test({ ...branch, action: { ...branch.action, action: withdraw.action.name } });
    });
}

export const onSimulatedTables: Backend = async (action, refuses, test) => {
  const world = new World(new Random(1, 1), new Coverage(), false);
  const process = new SimulatedProcess('participant');
  world.start(process);
  const clock = new ProcessLife(world, process);
  const [gid, branch] = [gidOf(0), actionNames.indexOf(action)];
  const portion = [{ row: 0, amount: refuses ? 10 : 1 }];
  const transaction = { gid: 0, key: 0, protocol: 'saga', portions: [portion, portion, []] } as const;
  const nothing = () => undefined;
  const watch = { branchChanged: nothing, undoneAnswered: nothing, termUsed: nothing };
  const isOrder = branch === orderBranch;
  const tables = new (isOrder ? OrderDatabase : ParticipantDatabase)(
    world,
    branch,
    [9],
    [transaction],
    watch,
  );
  const database = new ParticipantConnection(clock, tables);
  const run = async () => {
    if (isOrder) await newPendingOrder(database, gid);
    await test({
      gid,
      action: [reserve({ sku: 'A', quantity: 1, priceMinor: 1 }), debit(gid, 1)][branch] ?? confirm,
      database,
      participant: newParticipantForTest(database, { clock, metrics }),
      effects: async () => (isOrder ? Number(tables.stateOf(0) === 'applied') : 9 - (tables.value[0] ?? 0)),
      reserved: async () => tables.held[0] ?? 0,
      markAborted: async () => tables.markers.set(0, { state: 'aborted', sinceMs: 0 }),
    });
  };
  await Promise.all([run(), inOwnTurn(() => world.run(Infinity, () => false))]);
};
