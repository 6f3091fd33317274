import type { Machine } from '#contract/machines.js';
import { clusterOfMember, serverName, sharedCluster } from '#contract/database/cluster-names.js';
import { hintFor } from '#input/hints.js';
import { clustersOf } from './databases.js';
import type { Values } from './values.js';
import type { Complaint } from './complaint.js';

interface PlannedProcess {
  readonly name: string;
  readonly kind: string;
}

/** An idle instance needs almost this much for its heartbeats and checks. */
const minCores = 0.05;
/** A number from here on is a valid number of millicores, whose `m` was forgotten. */
const implausibleCores = 1_000 * minCores;

const servers = ['postgres', 'redis', 'nginx', 'store'];

/** They serve no customer, and a small quota would make them miss heartbeats and leases. Only an override limits them. */
const watchers: ReadonlySet<string> = new Set(['control-plane', 'database-failover', 'store']);

/** `order` for `order-2` and for `order-canary-1`. */
const serviceOf = (name: string): string => name.replace(/(-canary)?-\d+$/, '');

/** Whether the name is that of a server, or of all servers, of one cluster of the layout `separate`. */
const isOfNamedCluster = (name: string): boolean => clusterOfMember(name) !== sharedCluster;

export const hasMachines = ({ machines: { cpu, overrides } }: Values): boolean =>
  [cpu, ...Object.values(overrides)].some((cores) => cores > 0);

/** The machines with a quota. During `evolve`, NAME.next and NAME.old are on none. */
export function planMachines(values: Values, planned: readonly PlannedProcess[]): Machine[] {
  const processes = planned.filter(({ name, kind }) => kind !== 'tcp-proxy' && !name.includes('.'));
  const monolith = processes.find(({ name }) => serviceOf(name) === 'monolith');
  const isBeside = values.postgres.placement === 'beside' && monolith !== undefined;
  const machineOf = (name: string): string => (isBeside && name === 'postgres' ? monolith.name : name);
  return [...new Set(processes.map(({ name }) => machineOf(name)))]
    .map((machine) => ({
      name: machine,
      cores: coresOf(machine, values),
      processes: processes.map(({ name }) => name).filter((name) => machineOf(name) === machine),
    }))
    .filter(({ cores }) => cores > 0);
}

function coresOf(name: string, { machines: { cpu, overrides } }: Values): number {
  const service = serviceOf(name);
  // The only instance of a service has no number, and becomes NAME-1 at a later stage.
  const own = overrides[name] ?? overrides[`${name}-1`] ?? overrides[service];
  if (isOfNamedCluster(name)) return own ?? overrides['postgres'] ?? cpu;
  return own ?? (watchers.has(service) ? 0 : cpu);
}

/**
 * Whether a lease depends on a machine with less than a core. When that is full, a renewal waits for seconds behind the
 * other statements.
 */
export function hasSlowLeases(values: Values): boolean {
  const { cpu, overrides } = values.machines;
  const others = Object.entries(overrides).filter(
    ([name]) => ['postgres', 'coordinator'].includes(serviceOf(name)) || isOfNamedCluster(name),
  );
  return [overrides['postgres'] ?? cpu, ...others.map(([, cores]) => cores)].some(
    (cores) => cores > 0 && cores < 1,
  );
}

function clusterServers(values: Values): string[] {
  return clustersOf(values).map(({ name }) => serverName(name));
}

/** Why the override of that name has no effect at this stage; undefined if it has one. */
export function missingMachine(name: string, values: Values): string | undefined {
  const { services, postgres, redis, frontDoor, store } = values;
  const service = serviceOf(name);
  if (service === 'postgres' && postgres.placement === 'beside' && postgres.replicas === 0)
    return "PostgreSQL shares the monolith's machine";
  const counts: Readonly<Record<string, number>> = {
    ...Object.fromEntries(clusterServers(values).map((server) => [server, 1 + postgres.replicas])),
    // In the layout `separate`, this name stands for all servers.
    ...(name === 'postgres' && { postgres: 1 }),
    redis: Number(redis.enabled),
    nginx: Number(frontDoor.enabled),
    store: store.replicas,
  };
  const number = name === service ? 1 : Number(name.slice(service.length + 1));
  const count = counts[service] ?? services[service]?.replicas ?? 0;
  return number >= 1 && number <= count ? undefined : 'this stage has no such machine';
}

/** Mistakes in `machines`, each with its fix. _machines.tpl has the checks of the chart. */
export function ofMachines({ machines: { cpu, overrides }, services }: Values): Complaint[] {
  const known = [...Object.keys(services), ...servers];
  const unknown = Object.keys(overrides)
    // Each stage has other clusters. `missingMachine` reports one that this stage lacks.
    .filter((name) => !known.includes(serviceOf(name)) && !isOfNamedCluster(name))
    .map((name) => {
      const number = name.slice(serviceOf(name).length);
      const advice = hintFor(serviceOf(name), known, (near) => near + number);
      return {
        en: `machines.overrides.${name} names no service, server or instance (${advice})`,
        zh: `machines.overrides.${name} 不是服务、服务器或实例的名称：请从 ${known.join('、')} 中选择`,
      };
    });
  const sizes = Object.entries(overrides).map(([name, cores]) => [`overrides.${name}`, cores] as const);
  const wrongSizes = [['cpu', cpu] as const, ...sizes].flatMap(([key, cores]) => {
    if (cores >= implausibleCores)
      return {
        en: `machines.${key} is ${cores} cores: write ${cores}m for millicores, or 0 for no limit`,
        zh: `machines.${key} 是 ${cores} 个核：毫核请写成 ${cores}m，不限制请写 0`,
      };
    if (cores === 0 || cores >= minCores) return [];
    return {
      en: `machines.${key} is ${cores}: give it at least ${minCores} core, or 0 for no limit`,
      zh: `machines.${key} 是 ${cores}：请至少给它 ${minCores} 个核，不限制请写 0`,
    };
  });
  return [...unknown, ...wrongSizes];
}
