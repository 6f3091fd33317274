import type { Cluster } from '#client/database-client.js';
import {
  visitors,
  type Frame,
  type NodeCalls,
  type NodeRole,
  type ShopNode,
} from '#contract/console/live.js';
import { leaseStates, type Counts, type Pulse } from '#contract/console/pulse.js';
import type { PlannedNode } from '#contract/console/stage-plans.js';
import type { Topology } from '#contract/control/schemas.js';
import type { MachineLoads } from '#contract/machines.js';
import type { ListedMembers } from '#contract/membership/listed-members.js';
import { isOfNamedCluster } from './named-clusters.js';
import type { Observation } from './observed-process.js';
import type { ServerState } from './server-states.js';

/** State of the shop at one moment, as the console observes it. */
export interface ShopView {
  readonly atMs: number;
  readonly topology: Topology;
  readonly processes: readonly Observation[];
  /** Undefined at stages without nginx. */
  readonly nginx: Observation | undefined;
  /** PostgreSQL, Redis and the members of the store, by name. */
  readonly servers: ReadonlyMap<string, ServerState>;
  readonly plannedServers: readonly PlannedNode[];
  /** Undefined at stages without a control plane, and while it does not respond. */
  readonly members: ListedMembers | undefined;
  /** Empty without replicas. */
  readonly clusters: readonly Cluster[];
  readonly hitPercent: number | undefined;
  /** Only of a shop whose launcher limits the CPU time of its machines. */
  readonly machines?: MachineLoads | undefined;
  /** The outcomes that the simulated visitors have seen since the last frame. */
  readonly visits?: Counts;
}

type Tally = readonly [success: number, failure: number, timeout: number];
const none: Tally = [0, 0, 0];

export function buildFrame(view: ShopView): Frame {
  const { atMs, nginx, processes } = view;
  return {
    atMs,
    nodes: [
      ...(nginx === undefined ? [] : [describeNginx(nginx)]),
      ...processes.map((process) => describeProcess(process, view)),
      ...view.plannedServers.flatMap((server) => describeServer(server, view)),
    ].map((node) => withMachine(node, view)),
    calls: [...publicCalls(view), ...callersIn(view).flatMap((process) => callsOf(process, view))],
    links: linksOf(view),
  };
}

function withMachine(node: ShopNode, { machines }: ShopView): ShopNode {
  const load = machines?.loads.find(({ processes }) => processes.includes(node.name));
  return machines === undefined || load === undefined
    ? node
    : { ...node, machine: { ...load, method: machines.method } };
}

/** The control plane calls the others for operators only, which is no traffic of the shop. */
function callersIn({ processes }: ShopView): readonly Observation[] {
  return processes.filter(({ service }) => service !== 'control-plane');
}

function linksOf(view: ShopView): Frame['links'] {
  const { nginx, topology, plannedServers } = view;
  const services = new Map(
    [...topology.processes, ...plannedServers].map(({ name, service }) => [name, service]),
  );
  const pairs = callersIn(view).flatMap(({ service, now }) => {
    if (now === undefined) return [];
    // A process that has a cluster of its own watches it, also before its first query.
    const callees = [
      ...Object.keys(now.pulse.calls),
      ...Object.keys(now.pulse.servers).filter(isOfNamedCluster),
    ];
    const called = callees.map((callee) => services.get(nameOf(callee, view) ?? ''));
    return [
      ...(sum(now.pulse.requests) > 0 ? [`${nginx?.service ?? visitors} ${service}`] : []),
      ...called.flatMap((to) => (to === undefined ? [] : [`${service} ${to}`])),
    ];
  });
  const declared = (topology.links ?? []).map((link) => link.join(' '));
  return [
    ...new Set([...(nginx === undefined ? [] : [`${visitors} ${nginx.service}`]), ...pairs, ...declared]),
  ].map((pair) => pair.split(' ', 2) as [string, string]);
}

function describeNginx({ name, state, silentMs }: Observation): ShopNode {
  return { name, service: 'nginx', kind: 'nginx', state, silentMs };
}

function describeProcess(process: Observation, { members }: ShopView): ShopNode {
  const { name, service, state, silentMs, now } = process;
  const member = members?.members.find((one) => one.name === name);
  return {
    name,
    service,
    kind: 'service',
    state,
    silentMs,
    ...(now !== undefined && {
      inFlight: now.pulse.inFlight,
      version: now.pulse.version,
      canaryPercent: now.pulse.canaryPercent,
    }),
    ...usageOf(process),
    ...(service === 'coordinator' && state === 'responding' && now !== undefined && termOf(now.pulse)),
    ...(member !== undefined && {
      member: member.state,
      phi: Math.round(member.phi * 10) / 10,
      draining: member.draining,
      ...(member.ejected === true && { ejected: true }),
    }),
  };
}

/** Latency and CPU time since the last frame. */
function usageOf({ before, now }: Observation): Pick<ShopNode, 'latencyMs' | 'cpuPercent'> {
  if (now === undefined || before === undefined || now === before || isRestarted(before.pulse, now.pulse))
    return {};
  const ended = sum(subtract(now.pulse.requests, before.pulse.requests));
  const tookMs = now.pulse.requestsMs - before.pulse.requestsMs;
  const usedMs = now.pulse.cpuMs - before.pulse.cpuMs;
  return {
    ...(ended > 0 && { latencyMs: Math.round((10 * tookMs) / ended) / 10 }),
    cpuPercent: Math.round((100 * usedMs) / (now.atMs - before.atMs)),
  };
}

function termOf({ term }: Pulse): Pick<ShopNode, 'role' | 'term'> {
  return term === undefined ? { role: 'standby' } : { role: 'active', term };
}

function describeServer({ name, service, kind }: PlannedNode, view: ShopView): ShopNode[] {
  const server = view.servers.get(name);
  if (server === undefined) return [];
  const cluster = view.clusters.find(({ members }) => members.some((one) => one.name === name));
  const member = cluster?.members.find((one) => one.name === name);
  const lease = leaseOf(name, view);
  // A server with a valid lease is shown as a primary, whatever the database failover service reports. In a split
  // brain, processes still write to a server that the failover service cannot reach, or has already replaced.
  const role = kind === 'store' ? storeRole(name, view) : lease === 'valid' ? 'primary' : member?.role;
  return [
    {
      name,
      service,
      kind,
      ...server,
      ...(role !== undefined && role !== 'unreachable' && { role: role satisfies NodeRole }),
      ...(lease !== undefined && { lease }),
      ...waitOf(role, cluster),
      ...(cluster !== undefined && { synchronous: cluster.synchronous }),
      ...(typeof member?.lagMs === 'number' && { lagMs: member.lagMs }),
      ...(kind === 'redis' && view.hitPercent !== undefined && { hitPercent: view.hitPercent }),
    },
  ];
}

function waitOf(role: string | undefined, cluster: Cluster | undefined): Pick<ShopNode, 'waitsFor'> {
  if (cluster === undefined) return {};
  const { primary, synchronous, synchronousReplicas, waiting } = cluster;
  if (role === 'primary' && primary !== null && synchronous !== 'none' && synchronousReplicas === 0)
    return { waitsFor: 'replica' };
  return role === 'replica' && waiting !== undefined && waiting.servers.length > 0
    ? { waitsFor: 'server' }
    : {};
}

/**
 * Returns the state of a database server's lease to act as primary. Each process checks that lease independently, and
 * the server receives writes as long as any process considers the lease valid.
 */
function leaseOf(name: string, { processes }: ShopView): ShopNode['lease'] {
  const states = processes.map(({ state, now }) => state === 'responding' && now?.pulse.leases?.[name]);
  return leaseStates.find((one) => states.includes(one));
}

/** @returns undefined without a leader */
function storeRole(name: string, { processes }: ShopView): NodeRole | undefined {
  const leader = processes.find(
    ({ state, now }) => state === 'responding' && now?.pulse.storeLeader !== undefined,
  );
  if (leader === undefined) return undefined;
  return leader.now?.pulse.storeLeader === name ? 'leader' : 'follower';
}

/** Requests of the visitors. Each process counts its own. nginx has passed them on, where it exists. */
function publicCalls({ processes, nginx, visits }: ShopView): NodeCalls[] {
  // No process hears of these requests, so only their senders can count them.
  if (nginx !== undefined && nginx.state !== 'responding' && visits !== undefined)
    return toCalls(visitors, nginx.name, [visits.success, visits.failure, visits.timeout]);
  const served = processes.map(({ name, before, now }) => ({
    name,
    tally: changeOf(before?.pulse, now?.pulse, ({ requests }) => requests),
  }));
  const door = nginx?.name ?? visitors;
  const calls = served.flatMap(({ name, tally }) => toCalls(door, name, tally));
  return nginx === undefined
    ? calls
    : [...toCalls(visitors, door, served.map(({ tally }) => tally).reduce(add, none)), ...calls];
}

function callsOf({ name, before, now }: Observation, view: ShopView): NodeCalls[] {
  return Object.keys(now?.pulse.calls ?? {}).flatMap((callee) => {
    const to = nameOf(callee, view);
    const tally = changeOf(before?.pulse, now?.pulse, ({ calls }) => calls[callee] ?? none);
    return to === undefined ? [] : toCalls(name, to, tally);
  });
}

/**
 * Name of a callee. A process knows the others by their addresses. Without a connection it knows the service only,
 * so that the call belongs to an instance that does not respond.
 */
function nameOf(callee: string, { topology, processes, servers }: ShopView): string | undefined {
  if (servers.has(callee)) return callee;
  const process = topology.processes.find(({ name, httpAddress, grpcAddress, rpcAddress }) =>
    [name, httpAddress, grpcAddress, rpcAddress].includes(callee),
  );
  if (process !== undefined) return process.name;
  const instances = processes.filter(({ service }) => service === callee);
  return (instances.find(({ state }) => state !== 'responding') ?? instances[0])?.name;
}

/** Without an earlier reading, the calls may be old. A restarted process has begun at zero. */
function changeOf(before: Pulse | undefined, now: Pulse | undefined, read: (pulse: Pulse) => Tally): Tally {
  if (before === undefined || now === undefined) return none;
  return isRestarted(before, now) ? read(now) : subtract(read(now), read(before));
}

function isRestarted(before: Pulse, now: Pulse): boolean {
  return before.startedAtMs !== now.startedAtMs;
}

function subtract(now: Tally, before: Tally): Tally {
  return [now[0] - before[0], now[1] - before[1], now[2] - before[2]];
}

function add(one: Tally, other: Tally): Tally {
  return [one[0] + other[0], one[1] + other[1], one[2] + other[2]];
}

function sum([success, failure, timeout]: Tally): number {
  return success + failure + timeout;
}

function toCalls(from: string, to: string, tally: Tally): NodeCalls[] {
  if (sum(tally) === 0) return [];
  const [success, failure, timeout] = tally;
  return [{ from, to, counts: { success, failure, timeout } satisfies Counts }];
}
