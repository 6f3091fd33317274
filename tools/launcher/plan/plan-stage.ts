import type { NodeKind } from '#contract/console/live.js';
import type { PlannedNode, StagePlan } from '#contract/console/stage-plans.js';
import { serverName } from '#contract/database/cluster-names.js';
import { databasesOf, planShop, portsNeeded, type PlannedCluster } from './plan.js';
import type { Values } from './topology.js';

/** Describes the processes and servers that a stage starts, without their ports. */
export function planStage(values: Values): StagePlan {
  const others = Array.from({ length: portsNeeded(values) }, (_, index) => index + 1);
  const { services, databases, clusters, store } = planShop(values, { frontDoor: 0, others });
  const nodes: PlannedNode[] = [
    ...(values.frontDoor.enabled ? [server('nginx', 'nginx')] : []),
    ...services.map((planned) => ({
      name: planned.name,
      service: planned.service,
      kind: 'service' as const,
      databases: databasesOf(planned).filter((name) => databases.includes(name)),
    })),
    ...(values.redis.enabled ? [server('redis', 'redis')] : []),
    ...clusters.flatMap(planPostgres),
    ...store.map(({ name }) => server(name, 'store')),
  ];
  const isSplit = values.services.monolith.replicas === 0;
  return {
    ...values.stage,
    nodes,
    databases,
    ...(isSplit && { transport: values.transport }),
    hasDatabaseMachine: values.postgres.placement === 'apart',
  };
}

function server(name: string, kind: Exclude<NodeKind, 'service'>): PlannedNode {
  return { name, service: kind, kind, databases: [] };
}

function planPostgres({ name: cluster, members }: PlannedCluster): PlannedNode[] {
  if (members.length === 0) return [server(serverName(cluster), 'postgres')];
  return members.map(({ name }, index) => ({
    ...server(name, 'postgres'),
    role: index === 0 ? 'primary' : 'replica',
  }));
}
