import type { NodeKind } from '#contract/console/live.js';
import type { PlannedNode, StagePlan } from '#contract/console/stage-plans.js';
import { databasesOf, memberNames, planShop, portsNeeded } from './plan.js';
import { aloneServer } from './postgres/server.js';
import type { Values } from './topology.js';

/** Describes the processes and servers that a stage starts, without their ports. */
export function planStage(values: Values): StagePlan {
  const others = Array.from({ length: portsNeeded(values) }, (_, index) => index + 1);
  const { services, databases, store } = planShop(values, { frontDoor: 0, others });
  const nodes: PlannedNode[] = [
    ...(values.frontDoor.enabled ? [server('nginx', 'nginx')] : []),
    ...services.map((planned) => ({
      name: planned.name,
      service: planned.service,
      kind: 'service' as const,
      databases: databasesOf(planned).filter((name) => databases.includes(name)),
    })),
    ...(values.redis.enabled ? [server('redis', 'redis')] : []),
    ...planPostgres(values.postgres.replicas),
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

function planPostgres(replicas: number): PlannedNode[] {
  if (replicas === 0) return [server(aloneServer, 'postgres')];
  return memberNames(replicas).map((name, index) => ({
    ...server(name, 'postgres'),
    role: index === 0 ? 'primary' : 'replica',
  }));
}
