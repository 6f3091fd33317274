/** A step begins with empty databases. Those of an earlier run or start are replaced if the deletion guard permits it. */
import { Failure } from '#client/failure.js';
import { serverName, sharedCluster } from '#contract/database/cluster-names.js';
import { targetsOf } from '#database/evolve/moves.js';
import { fencedAs } from '#database/evolve/write-fence.js';
import { deleteGuarded } from '../deletion/guard.js';
import { inspectCluster, inspectDatabases, type Inspection } from '../deletion/inspect-databases.js';
import { isOrderDatabase } from '../existing-data.js';
import { clustersOf } from '../plan.js';
import type { Values } from '../topology.js';
import { addedServices } from '../values/declared-services.js';
import { refuseOpenSessions } from './blocking-clients.js';
import { hasFailedOver } from './end-step.js';
import { isReadOnly, listData, switchCommand } from './opened-data.js';
import type { PlannedStep } from './plan-steps.js';
import { deleteOldCommand } from './old-databases.js';
import { setAsideCommand } from './set-aside.js';
import type { ShopDatabases } from './shop-databases.js';

const namesOf = (values: Values): string[] => clustersOf(values).flatMap(({ databases }) => databases);

/**
 * Changes nothing.
 * @throws Failure with the way forward, if the guard would keep something that is in the way of the step
 */
export function refuseUsedTargets(databases: ShopDatabases, step: PlannedStep): Promise<void> {
  const replaced = findReplaced(databases, step);
  return databases.visit(replaced, async () =>
    refuseObstacles(databases, step, await inspectDatabases(databases, replaced)),
  );
}

/** @returns a sentence for each database or cluster that stays, and is used again */
export function replaceDatabases(databases: ShopDatabases, step: PlannedStep): Promise<string[]> {
  const names = findReplaced(databases, step);
  const isReused = (cluster: string): boolean =>
    clustersOf(step.to).some(({ name }) => name === cluster) && hasFailedOver(databases.shop, cluster);
  return databases.visit(names, async () => {
    const onInspected = (inspection: Inspection): Promise<void> =>
      refuseObstacles(databases, step, inspection);
    const clusters = databases.clustersOf(names).filter((cluster) => !isReused(cluster));
    const { kept } = await deleteGuarded({ kind: 'unused', databases, names, clusters, onInspected });
    // In a database that stays, the guard cannot remove an unfinished copy on which a user's view depends.
    const left = await databases.existing(
      names.filter((name) => databases.isRunning(databases.clusterOf(name))),
    );
    const fenced = await databases.use((connections) => fencedAs(connections, 'target', left));
    if (fenced.length > 0)
      await refuse(
        databases,
        step,
        `objects of its own that depend on an unfinished copy: ${fenced.join(', ')}`,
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
 * The targets of the step with the log of their coordinator, shards of another number, and databases that lie in a
 * cluster of the other layout. A target is among them even if a running added service uses it.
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

/** For example `customers' data of its own: orders in orders`. */
function describeObstacle({ from, to, moves }: PlannedStep, inspection: Inspection): string | undefined {
  const ofAddedServices = [from, to].flatMap(addedServices).map(([, { database }]) => database);
  // In a target that an added service shares, only the shop's schemas are replaced.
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

/** The clusters that hold a database of the next stage alone, although that stage has the layout `shared`. */
function findMisplacedClusters(databases: ShopDatabases, step: PlannedStep): string[] {
  const planned = clustersOf(step.to).map(({ name }) => name);
  return databases
    .clustersOf(findReplaced(databases, step).filter((name) => namesOf(step.to).includes(name)))
    .filter((cluster) => cluster !== sharedCluster && !planned.includes(cluster));
}

/** As long as its folders exist, such a cluster is where the launcher looks for the database of its name. */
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
  // The databases of added services refer to the orders of the databases in the way, and so go with them.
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
