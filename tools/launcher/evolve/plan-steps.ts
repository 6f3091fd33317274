import { Failure } from '#client/failure.js';
import { movesBetween, type Move } from '#database/evolve/moves.js';
import { readClusterRecord } from '#database/postgres/cluster-record.js';
import type { EvolveMethod } from '#protocols/evolve/phases.js';
import {
  placementOf,
  planShop,
  portsNeeded,
  publicPorts,
  withClusters,
  type PlannedStage,
  type ShopPlan,
} from '../plan.js';
import { findFreePorts } from '../ports.js';
import type { ShopParts } from '../shop-parts.js';
import type { Values } from '../topology.js';
import { layoutOf } from '../values/layout.js';

export interface PlannedStep {
  readonly from: Values;
  readonly to: Values;
  readonly method: EvolveMethod;
  readonly moves: readonly Move[];
}

/** One step for each stage up to `to`. @throws Failure if the values of two stages do not fit together */
export function planSteps(
  current: Values,
  to: number,
  method: EvolveMethod,
  valuesOf: (stage: number) => Values,
): PlannedStep[] {
  const steps: PlannedStep[] = [];
  for (let from = current; from.stage.number < to;) {
    const next = withRunningServers(valuesOf(from.stage.number + 1), from);
    if (layoutOf(next) === 'separate')
      throw new Failure(
        `\`evolve\` cannot copy to the clusters of postgres.layout=separate. Start stage ${next.stage.number} with \`up\`.`,
      );
    const moves = movesBetween(placementOf(from), placementOf(next));
    if (!next.frontDoor.enabled && (from.frontDoor.enabled || moves.length > 0 || from.postgres.replicas > 0))
      throw new Failure(
        `Your values give stage ${from.stage.number} parts that stage ${next.stage.number} lacks. Start the shop without them.`,
      );
    steps.push({ from, to: next, method: from.frontDoor.enabled ? method : 'stop-and-copy', moves });
    from = next;
  }
  return steps;
}

/** Servers that run keep their number, and shards that keep their databases too. */
function withRunningServers(next: Values, { postgres, redis, services }: Values): Values {
  const keepsShards = postgres.orderShards > 1 && services.order.database === next.services.order.database;
  const failover = next.services['database-failover'];
  const hasCluster = postgres.replicas > 0;
  return {
    ...next,
    postgres: {
      ...next.postgres,
      ...(hasCluster && { replicas: postgres.replicas }),
      ...(keepsShards && { orderShards: postgres.orderShards }),
    },
    redis: redis.enabled ? redis : next.redis,
    services: {
      ...next.services,
      'database-failover': { ...failover, replicas: Math.max(failover.replicas, hasCluster ? 1 : 0) },
    },
  };
}

/** New ports for the services. Servers that run keep theirs, and so does the database failover. */
export async function planNextStage({ site, current }: ShopParts, values: Values): Promise<PlannedStage> {
  const running = current.plan;
  const others = await findFreePorts(portsNeeded(values), [
    ...portsOf(running),
    ...publicPorts(values, site.port),
  ]);
  const primary = readClusterRecord(site.state.clusterRecordPath)?.primary;
  const fresh = planShop(values, { frontDoor: site.port, others }, () => primary);
  const clusters = fresh.clusters.map((cluster) => {
    const before = running.clusters.find(({ name }) => name === cluster.name);
    if (before === undefined) return cluster;
    const { port } = before;
    const joined = cluster.members.map((one) =>
      one.name === (primary ?? cluster.members[0]?.name) ? { ...one, port } : one,
    );
    return { ...cluster, port, members: before.members.length > 0 ? before.members : joined };
  });
  const services = fresh.services.map(
    (one) =>
      running.services.find(({ name, service }) => service === 'database-failover' && name === one.name) ??
      one,
  );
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

/** A process that is down for a moment needs its port again. */
function portsOf({ services, members, store, postgresPort, redisPort }: ShopPlan): number[] {
  return [
    ...services.flatMap(({ httpPort, callPort }) => [httpPort, callPort]),
    ...store.flatMap(({ clientPort, peerPort }) => [clientPort, peerPort]),
    ...members.map(({ port }) => port),
    postgresPort,
    redisPort,
  ].filter((port) => port !== undefined);
}
