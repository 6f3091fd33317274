import { Failure } from '#client/failure.js';
import { movesBetween, type Move } from '#database/evolve/moves.js';
import { readClusterRecord, recordPathOf } from '#database/postgres/cluster-record.js';
import type { EvolveMethod } from '#protocols/evolve/phases.js';
import {
  clustersOf,
  placementOf,
  planShop,
  portsNeeded,
  withClusters,
  type PlannedStage,
  type ShopPlan,
} from '../plan/plan.js';
import { findFreePorts } from '../system/ports.js';
import { reservedPorts } from '../plan/reserved-ports.js';
import type { ShopParts } from '../servers/shop-parts.js';
import type { Values } from '../plan/topology.js';
import { hasSplitData, layoutOf } from '../plan/values/layout.js';

export interface PlannedStep {
  readonly from: Values;
  readonly to: Values;
  readonly method: EvolveMethod;
  readonly moves: readonly Move[];
}

/** The parts of the user's command. Error messages use them to suggest a command that resolves the error. */
interface GivenCommand {
  /** The option --state as text for a command, or an empty string for the default state folder. */
  readonly at: string;
  /** The other options of the `evolve` command, for example ` --to 10 --set log.level=warn`. */
  readonly options: string;
  /** The options of `up` that are not chart values, for example ` --port 9000 --detach`. */
  readonly runOptions?: string | undefined;
}

/**
 * Plans one step for each stage after the current stage, up to `to`.
 * @throws Failure if `evolve` cannot get from the values of one stage to the values of the next stage
 */
export function planSteps(
  current: Values,
  to: number,
  method: EvolveMethod,
  valuesOf: (stage: number) => Values,
  command: GivenCommand = { at: '', options: ` --to ${to}` },
): PlannedStep[] {
  const steps: PlannedStep[] = [];
  for (let from = current; from.stage.number < to;) {
    const next = withRunningServers(valuesOf(from.stage.number + 1), from);
    const moves = movesBetween(placementOf(from), placementOf(next));
    if (!next.frontDoor.enabled && (from.frontDoor.enabled || moves.length > 0 || from.postgres.replicas > 0))
      throw new Failure(
        `Your values give stage ${from.stage.number} parts that stage ${next.stage.number} lacks. Start the shop without them:\n` +
          `  npx tristate down${command.at} && npx tristate up${command.at} --stage ${current.stage.number}${command.runOptions ?? ' --detach'}`,
      );
    refuseUnmovedDatabases(from, next, command);
    steps.push({ from, to: next, method: from.frontDoor.enabled ? method : 'stop-and-copy', moves });
    from = next;
  }
  return steps;
}

/**
 * Throws if a step would put an existing database into another cluster. `evolve` copies only accounts, products and
 * orders, so the database of a user-added service would be left behind.
 */
function refuseUnmovedDatabases(from: Values, to: Values, { at, options }: GivenCommand): void {
  const clusterIn = (values: Values, database: string): string | undefined =>
    clustersOf(values).find(({ databases }) => databases.includes(database))?.name;
  const unmoved = clustersOf(from)
    .flatMap(({ databases }) => databases)
    .filter((database) => ![undefined, clusterIn(from, database)].includes(clusterIn(to, database)));
  if (unmoved.length > 0)
    throw new Failure(
      `Stage ${to.stage.number} would have postgres.layout=${layoutOf(to)}, but \`evolve\` cannot move ${unmoved.join(', ')} to another cluster. ` +
        `Keep the layout:\n  npx tristate evolve${at}${options.replace(/ --set postgres\.layout=\w+/, '')} --set postgres.layout=${layoutOf(from)}`,
    );
}

/**
 * Returns the next stage's values, but keeps the running values that a step cannot change: the number of PostgreSQL
 * replicas if there are any, and the settings of a running Redis. If the databases do not move, the number of shards
 * and the layout are kept too.
 */
function withRunningServers(next: Values, running: Values): Values {
  const { postgres, redis, services } = running;
  const keepsDatabases = hasSplitData(running) && services.order.database === next.services.order.database;
  const failover = next.services['database-failover'];
  const hasCluster = postgres.replicas > 0;
  return {
    ...next,
    postgres: {
      ...next.postgres,
      ...(hasCluster && { replicas: postgres.replicas }),
      ...(keepsDatabases && { orderShards: postgres.orderShards, layout: postgres.layout }),
    },
    redis: redis.enabled ? redis : next.redis,
    services: {
      ...next.services,
      'database-failover': { ...failover, replicas: Math.max(failover.replicas, hasCluster ? 1 : 0) },
    },
  };
}

/**
 * Plans the processes of the next stage. The services get new ports, because they start while the old services still
 * run. Running PostgreSQL, Redis and store servers keep their ports. The failover service keeps running too, unless the
 * step changes the clusters that it monitors.
 */
export async function planNextStage({ site, current }: ShopParts, values: Values): Promise<PlannedStage> {
  const running = current.plan;
  const others = await findFreePorts(portsNeeded(values), [
    ...portsOf(running),
    ...reservedPorts(values, site.port),
  ]);
  const primaryOf = (cluster: string): string | undefined =>
    readClusterRecord(recordPathOf(site.state.clusterRecordPath, cluster))?.primary;
  const fresh = planShop(values, { frontDoor: site.port, others }, primaryOf);
  const clusters = fresh.clusters.map((cluster) => {
    const before = running.clusters.find(({ name }) => name === cluster.name);
    if (before === undefined) return cluster;
    const { port } = before;
    const joined = cluster.members.map((one) =>
      one.name === (primaryOf(cluster.name) ?? cluster.members[0]?.name) ? { ...one, port } : one,
    );
    return { ...cluster, port, members: before.members.length > 0 ? before.members : joined };
  });
  const namesOf = (plan: ShopPlan): string =>
    plan.clusters
      .map(({ name }) => name)
      .toSorted()
      .join();
  const kept = running.services.filter(
    ({ service }) => service === 'database-failover' && namesOf(running) === namesOf(fresh),
  );
  const services = fresh.services.map((one) => kept.find(({ name }) => name === one.name) ?? one);
  return {
    values,
    plan: {
      ...fresh,
      services,
      ...withClusters(clusters),
      redisPort: running.redisPort ?? fresh.redisPort,
      store: running.store.length > 0 ? running.store : fresh.store,
    },
  };
}

/**
 * Returns all ports of a plan. They must not be reused even if they look free, because their process may be restarting.
 */
function portsOf({ services, members, store, clusters, redisPort }: ShopPlan): number[] {
  return [
    ...services.flatMap(({ httpPort, callPort }) => [httpPort, callPort]),
    ...store.flatMap(({ clientPort, peerPort }) => [clientPort, peerPort]),
    ...[...clusters, ...members].map(({ port }) => port),
    redisPort,
  ].filter((port) => port !== undefined);
}
