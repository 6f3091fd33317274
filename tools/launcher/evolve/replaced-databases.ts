/**
 * A step needs empty target databases. Databases left by an earlier run or start are replaced, if the deletion guard
 * permits it.
 */
import { Failure } from '#client/failure.js';
import { serverName, sharedCluster } from '#contract/database/cluster-names.js';
import { targetsOf } from '#database/evolve/moves.js';
import { writeBlockedAs } from '#database/evolve/write-block.js';
import { deleteGuarded } from '../state/deletion/guard.js';
import { inspectCluster, inspectDatabases, type Inspection } from '../state/deletion/inspect-databases.js';
import { isOrderDatabase } from '../servers/existing-data.js';
import { clustersOf } from '../plan/plan.js';
import type { Values } from '../plan/topology.js';
import { addedServices } from '../plan/values/declared-services.js';
import { refuseOpenSessions } from './blocking-clients.js';
import { hasFailedOver } from './end-step.js';
import { isReadOnly, listData, switchCommand } from './opened-data.js';
import type { PlannedStep } from './plan-steps.js';
import { deleteOldCommand } from './old-databases.js';
import { setAsideCommand } from './set-aside.js';
import type { ShopDatabases } from './shop-databases.js';

const namesOf = (values: Values): string[] => clustersOf(values).flatMap(({ databases }) => databases);

/**
 * Checks that the databases which the step must replace can be deleted. Changes nothing.
 * @throws Failure with advice for the user, if the deletion guard would keep a database or cluster that blocks the step
 */
export function refuseUsedTargets(databases: ShopDatabases, step: PlannedStep): Promise<void> {
  const replaced = findReplaced(databases, step);
  return databases.visit(replaced, async () =>
    refuseObstacles(databases, step, await inspectDatabases(databases, replaced)),
  );
}

/**
 * Deletes the leftover databases and clusters that the step replaces.
 * @returns a sentence for each database or cluster that was kept, and that the step will reuse
 */
export function replaceDatabases(databases: ShopDatabases, step: PlannedStep): Promise<string[]> {
  const names = findReplaced(databases, step);
  const isReused = (cluster: string): boolean =>
    clustersOf(step.to).some(({ name }) => name === cluster) && hasFailedOver(databases.shop, cluster);
  return databases.visit(names, async () => {
    const onInspected = (inspection: Inspection): Promise<void> =>
      refuseObstacles(databases, step, inspection);
    const clusters = databases.clustersOf(names).filter((cluster) => !isReused(cluster));
    const { kept } = await deleteGuarded({ kind: 'unused', databases, names, clusters, onInspected });
    // A kept database may contain the unfinished copy of an earlier run. The deletion guard cannot drop that copy if a
    // user's view depends on it. The database then still has the write block that the earlier run has put on its
    // targets, and the step must be refused.
    const left = await databases.existing(
      names.filter((name) => databases.isRunning(databases.clusterOf(name))),
    );
    const blocked = await databases.use((connections) => writeBlockedAs(connections, 'target', left));
    if (blocked.length > 0)
      await refuse(
        databases,
        step,
        `an unfinished copy in ${blocked.join(', ')}. ${kept.join(' ').slice(0, -1)}`,
      );
    if (findMisplacedClusters(databases, step).length > 0)
      await refuse(databases, step, `a cluster of another layout. ${kept.join(' ').slice(0, -1)}`);
    return kept;
  });
}

async function refuseObstacles(
  databases: ShopDatabases,
  step: PlannedStep,
  inspection: Inspection,
): Promise<void> {
  const obstacle = describeObstacle(step, inspection) ?? (await findClusterInTheWay(databases, step));
  if (obstacle !== undefined) await refuse(databases, step, obstacle);
  await refuseOpenSessions(databases, inspection);
}

/**
 * Returns the databases that the step must replace:
 * - its targets, even if a running user-added service uses one of them;
 * - if the step moves the orders: the coordinator's log, and leftover order shards;
 * - databases of the next stage that are in the wrong cluster, because they come from another `postgres.layout`.
 */
function findReplaced(databases: ShopDatabases, { from, to, moves }: PlannedStep): string[] {
  const misplaced = clustersOf(to).flatMap(({ name, databases: names }) =>
    names.filter((database) => {
      const cluster = databases.clusterOf(database);
      return cluster !== name && (cluster !== sharedCluster || databases.known.includes(database));
    }),
  );
  const movesOrders = moves.some(({ context }) => context === 'orders');
  const shards = databases.known.filter((name) => movesOrders && isOrderDatabase(to, name));
  const log = namesOf(to).filter((name) => movesOrders && name === to.services.coordinator.database);
  const others = [...shards, ...log, ...misplaced].filter((name) => !namesOf(from).includes(name));
  return [...new Set([...targetsOf(moves), ...others])];
}

/**
 * Describes what prevents replacing the databases: customer data that would be lost, objects that the user has created,
 * or databases that Tristate has not created. The text completes the sentence "Stage N has ...". Returns undefined if
 * there is no obstacle.
 */
function describeObstacle({ from, to, moves }: PlannedStep, inspection: Inspection): string | undefined {
  const ofAddedServices = [from, to].flatMap(addedServices).map(([, { database }]) => database);
  // If a user-added service shares a target, only the shop's schemas in it are replaced. Other rows and objects in that
  // target are therefore no obstacle.
  const whole = inspection.databases.filter(
    ({ name }) => !(targetsOf(moves).includes(name) && ofAddedServices.includes(name)),
  );
  const obstacles: [string, readonly string[]][] = [
    ["customers' data of its own", [...inspection.uniqueData, ...whole.flatMap((one) => one.otherRows)]],
    ['objects of its own', whole.flatMap((one) => one.ownObjects)],
    [
      'databases that Tristate has not created',
      inspection.databases.filter((one) => one.isForeign).map((one) => one.name),
    ],
  ];
  const [what, found] = obstacles.find(([, list]) => list.length > 0) ?? [];
  return found && `${what}: ${found.join(', ')}`;
}

/**
 * Returns the clusters that are dedicated to one database of the next stage, although that stage has the layout
 * `shared` and expects the database in the shared cluster.
 */
function findMisplacedClusters(databases: ShopDatabases, step: PlannedStep): string[] {
  const planned = clustersOf(step.to).map(({ name }) => name);
  return databases
    .clustersOf(findReplaced(databases, step).filter((name) => namesOf(step.to).includes(name)))
    .filter((cluster) => cluster !== sharedCluster && !planned.includes(cluster));
}

/**
 * Describes the first misplaced cluster that cannot be deleted. Such a cluster blocks the step: as long as its folders
 * exist, the launcher looks for the database of the same name there, and not in the shared cluster.
 */
async function findClusterInTheWay(databases: ShopDatabases, step: PlannedStep): Promise<string | undefined> {
  for (const cluster of findMisplacedClusters(databases, step)) {
    const found = await inspectCluster(databases, cluster, findReplaced(databases, step));
    if (found.length > 0)
      return `the cluster ${serverName(cluster)} of another layout, which holds ${found.join(', ')}`;
  }
  return undefined;
}

async function refuse(databases: ShopDatabases, step: PlannedStep, obstacle: string): Promise<never> {
  const { site } = databases.shop;
  const reason = `Stage ${step.to.stage.number} has ${obstacle}. \`evolve\` overwrites nothing.`;
  const running = findReplaced(databases, step).filter((name) =>
    databases.isRunning(databases.clusterOf(name)),
  );
  const existing = await databases.existing(running);
  const clusters = findMisplacedClusters(databases, step);
  // The databases of user-added services refer to orders in the blocking databases, so they are set aside too.
  const added = databases.known.filter(
    (name) => namesOf(step.to).includes(name) && !namesOf(step.from).includes(name),
  );
  const names = [
    ...new Set([...existing, ...(await databases.visit(added, () => databases.existing(added)))]),
  ];
  const aside = [
    ...names.filter((name) => !clusters.includes(databases.clusterOf(name))),
    ...clusters.map(serverName),
  ];
  const recorded = listData(site).find((one) => one.databases.some((name) => existing.includes(name)));
  const lines = [reason];
  if (await isReadOnly(databases, existing))
    lines.push(
      'These databases are old: their data has moved to a later stage. To delete them:',
      `  ${deleteOldCommand(site.state)}`,
    );
  else if (recorded !== undefined)
    lines.push('To open that data:', `  ${switchCommand(site.state, recorded)}`);
  lines.push(
    'To keep all of it under other names, so that this command can run:',
    `  ${setAsideCommand(site.state, aside)}`,
  );
  throw new Failure(lines.join('\n'));
}
