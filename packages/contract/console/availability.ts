/** What customers can do now, and why not more. `status` and the console derive it from the reports of the shop. */
import { clusterOfMember, shortClusterName } from '../database/cluster-names.js';
import type { NodeState, Pulse } from './pulse.js';

export const activities = ['orders', 'pages', 'logIns'] as const;
export type Activity = (typeof activities)[number];

/** From the worst to the best. `partly`: some requests succeed. */
export const abilities = ['no', 'partly', 'unknown', 'yes'] as const;
export type Ability = (typeof abilities)[number];

export type CauseCode =
  | 'no-nginx'
  | 'no-instance'
  | 'instance-gets-requests'
  | 'no-coordinator'
  | 'no-database'
  | 'no-replica'
  | 'no-failover'
  | 'no-promotion-without-store'
  | 'no-safe-promotion'
  | 'manual-promotion'
  | 'no-primary'
  | 'cut-from-primary'
  | 'overload'
  | 'unexplained'
  | 'no-report'
  | 'no-quorum'
  | 'no-redis'
  | 'no-search'
  | 'no-control-plane'
  | 'no-added-service'
  | 'spare';

export interface Cause {
  readonly code: CauseCode;
  /** The service, the cluster or the processes that the reason names. Empty for the shared cluster. */
  readonly subject: string;
  /** The processes and servers that Topology marks. */
  readonly parts: readonly string[];
  /** The return of any of these parts ends the cause. */
  readonly awaited: readonly Part[];
  /** The activities that this cause limits. */
  readonly limits: Readonly<Partial<Record<Activity, Ability>>>;
}

export interface Availability extends Readonly<Record<Activity, Ability>> {
  /** Empty while each part of the shop responds. */
  readonly causes: readonly Cause[];
}

export interface ToldAvailability extends Availability {
  readonly text: { readonly en: string; readonly zh: string };
}

export interface Part {
  readonly name: string;
  readonly state: NodeState;
}

export interface ProcessReport extends Part {
  readonly service: string;
  readonly pulse?: Pulse | undefined;
  /** Its pulse of a few seconds ago. */
  readonly earlier?: Pulse | undefined;
}

/** A cluster, as the database failover describes it. */
export interface ClusterReport {
  readonly name: string;
  readonly mode: string;
  readonly waiting?: { readonly lostPrimary: string; readonly servers: readonly string[] } | undefined;
}

export interface ShopReports {
  /** Undefined at stages without nginx. */
  readonly nginx: NodeState | undefined;
  /** All planned processes of the services. */
  readonly processes: readonly ProcessReport[];
  /** Empty while no database failover responds. */
  readonly clusters: readonly ClusterReport[];
}

/** Fewer failures between two pulses can be the retries of one order. */
const minUnexplainedFailures = 4;

const activitiesOfServices: ReadonlyMap<string, readonly Activity[]> = new Map<string, readonly Activity[]>([
  ['monolith', activities],
  ['order', ['orders']],
  ['coordinator', ['orders']],
  ['inventory', ['orders', 'pages']],
  ['account', ['orders', 'logIns']],
]);

const causesWithoutLimit: ReadonlyMap<string, CauseCode> = new Map([
  ['search', 'no-search'],
  ['control-plane', 'no-control-plane'],
]);

/** Never reads the injected faults, so that the result is as true for a real crash. */
export function deriveAvailability(shop: ShopReports): Availability {
  const causes = findCauses(shop);
  const abilityOf = (activity: Activity): Ability =>
    abilities.find((ability) => causes.some(({ limits }) => limits[activity] === ability)) ?? 'yes';
  return { orders: abilityOf('orders'), pages: abilityOf('pages'), logIns: abilityOf('logIns'), causes };
}

/** Returns the causes that limit customers. Without such a cause, it returns the faults that the shop survives. */
function findCauses(shop: ShopReports): Cause[] {
  const { nginx, processes } = shop;
  if (nginx !== undefined && nginx !== 'responding')
    return [absent('no-nginx', 'nginx', [{ name: 'nginx', state: nginx }], limit(activities, 'no'))];
  if (processes.every((one) => one.pulse === undefined) && processes.every(responds))
    return [present('no-report', '', [], limit(activities, 'unknown'))];
  const servers = findServers(processes);
  const ofDatabases = [...groupBy(servers.filter(isPostgres), ({ name }) => clusterOfMember(name))].flatMap(
    ([cluster, members]) => judgeCluster(cluster, members, servers, shop),
  );
  const ofServices = [...groupBy(processes, ({ service }) => service)].flatMap(([service, instances]) =>
    judgeService(service, instances, shop),
  );
  // A coordinator needs its database to become active, so that outage is the cause of both.
  const found = [
    ...ofServices.filter(({ code }) => code !== 'no-coordinator' || ofDatabases.length === 0),
    ...ofDatabases,
  ];
  const limiting = found.filter(({ limits }) => Object.keys(limits).length > 0);
  // Orders that wait for a missing part make their service report an overload, which is only the consequence.
  if (limiting.some(({ limits }) => limits.orders === 'no'))
    return limiting.filter(({ code, subject }) => code !== 'overload' || subject !== 'order');
  if (limiting.length > 0) return limiting;
  const unexplained = findUnexplained(processes);
  if (unexplained.length > 0) return unexplained;
  const survived = [...found, ...judgeServers(servers)];
  const named = survived.flatMap(({ parts }) => parts);
  const spares = [...processes, ...servers].filter((one) => !responds(one) && !named.includes(one.name));
  return spares.length === 0 ? survived : [...survived, present('spare', listNames(spares), spares, {})];
}

function judgeService(service: string, instances: readonly ProcessReport[], shop: ShopReports): Cause[] {
  // Its absence shows in the lease of the primary.
  if (service === 'database-failover') return [];
  const served = activitiesOfServices.get(service);
  const running = instances.filter(responds);
  if (running.length === 0)
    return served === undefined
      ? [absent(causesWithoutLimit.get(service) ?? 'no-added-service', service, instances, {})]
      : [absent('no-instance', service, instances, limit(served, 'no'))];
  if (served === undefined) return [];
  if (service === 'coordinator')
    return running.every(({ pulse }) => pulse !== undefined && pulse.term === undefined)
      ? [present('no-coordinator', service, instances, { orders: 'no' })]
      : [];
  // Only the control plane takes a silent instance out of the traffic, and only nginx retries a refused connection.
  const isWatched = shop.processes.some((one) => one.service === 'control-plane' && responds(one));
  const harmful = instances.filter(({ state }) =>
    state === 'silent' ? !isWatched : state === 'down' && shop.nginx === undefined,
  );
  if (harmful.length > 0)
    return [absent('instance-gets-requests', listNames(harmful), harmful, limit(served, 'partly'))];
  const overloaded = running.filter(({ pulse }) => pulse?.overloaded === true);
  // nginx lowers the limits of all reads for an overloaded order service.
  const shed = service === 'order' ? (['orders', 'pages'] as const) : served;
  return 2 * overloaded.length >= running.length
    ? [present('overload', service, overloaded, limit(shed, 'partly'))]
    : [];
}

function judgeCluster(
  cluster: string,
  members: readonly Part[],
  servers: readonly Part[],
  shop: ShopReports,
): Cause[] {
  const subject = shortClusterName(cluster);
  const holds = (context: string): boolean => subject === '' || subject === context;
  // Pages and log-ins need any one server of their cluster, and only orders need its primary.
  const writes = { orders: isShard(subject) ? 'partly' : 'no' } as const;
  if (!members.some(responds)) {
    const pages = servers.some(({ name }) => name === 'redis') ? 'partly' : 'no';
    const limits: Cause['limits'] = {
      ...writes,
      ...(holds('inventory') && { pages }),
      ...(holds('account') && { logIns: 'no' }),
    };
    return [absent('no-database', subject, members, limits)];
  }
  const users = shop.processes.filter(
    (one) => responds(one) && members.some(({ name }) => one.pulse?.servers[name] !== undefined),
  );
  const refusing = users.filter(({ pulse }) => pulse?.refusals?.[cluster] !== undefined);
  if (refusing.length === 0) return [];
  const missing = members.filter((one) => !responds(one));
  if (refusing.some(({ pulse }) => pulse?.refusals?.[cluster] === 'no-synchronous-replica'))
    return [absent('no-replica', subject, missing, writes)];
  // If another process still has a primary, the refusing processes are cut off from it.
  const primary = members.find(({ name }) => users.some(({ pulse }) => pulse?.leases?.[name] === 'valid'));
  if (primary === undefined)
    return [{ ...explainLostPrimary(cluster, missing, servers, shop), limits: writes }];
  const needsWrites = refusing.some(({ service }) => activitiesOfServices.has(service));
  return [
    present('cut-from-primary', listNames(refusing), refusing, needsWrites ? { orders: 'partly' } : {}),
  ];
}

/** At stages 8 and 9, each order cluster has the orders of some customers only. */
const isShard = (cluster: string): boolean => /^order-\d+$/.test(cluster);

function explainLostPrimary(
  cluster: string,
  missing: readonly Part[],
  servers: readonly Part[],
  { processes, clusters }: ShopReports,
): Cause {
  const subject = shortClusterName(cluster);
  const failovers = processes.filter(({ service }) => service === 'database-failover');
  if (failovers.length > 0 && !failovers.some(responds)) return absent('no-failover', subject, failovers, {});
  const lostMembers = findLostQuorum(servers);
  if (lostMembers.length > 0) return absent('no-promotion-without-store', subject, lostMembers, {});
  const { waiting, mode } = clusters.find(({ name }) => name === cluster) ?? {};
  if (waiting !== undefined && waiting.servers.length > 0) {
    const awaited = missing.filter(({ name }) => [waiting.lostPrimary, ...waiting.servers].includes(name));
    return absent('no-safe-promotion', subject, awaited, {});
  }
  if (waiting !== undefined && mode === 'cold') {
    const lost = missing.filter(({ name }) => name === waiting.lostPrimary);
    return absent('manual-promotion', subject, lost, {});
  }
  return present('no-primary', subject, missing, {});
}

function judgeServers(servers: readonly Part[]): Cause[] {
  const lostMembers = findLostQuorum(servers);
  const redis = servers.filter((one) => one.name === 'redis' && !responds(one));
  return [
    ...(lostMembers.length > 0 ? [absent('no-quorum', 'store', lostMembers, {})] : []),
    ...(redis.length > 0 ? [absent('no-redis', 'redis', redis, {})] : []),
  ];
}

/** Returns the members of the store that do not respond, if the others are no majority. */
function findLostQuorum(servers: readonly Part[]): Part[] {
  const members = servers.filter(({ name }) => name.startsWith('store-'));
  const lost = members.filter((one) => !responds(one));
  return 2 * lost.length >= members.length ? lost : [];
}

/** Finds requests that fail although each needed part responds, for example behind a broken link. */
function findUnexplained(processes: readonly ProcessReport[]): Cause[] {
  const countFailures = ({ work, requests: [, , timeouts] }: Pulse): number => work.failures + timeouts;
  const newFailures = ({ pulse, earlier }: ProcessReport): number =>
    pulse === undefined || earlier?.startedAtMs !== pulse.startedAtMs
      ? 0
      : countFailures(pulse) - countFailures(earlier);
  const failing = processes.filter(
    (one) => responds(one) && activitiesOfServices.has(one.service) && newFailures(one) > 0,
  );
  if (failing.reduce((sum, one) => sum + newFailures(one), 0) < minUnexplainedFailures) return [];
  const served = failing.flatMap(({ service }) => activitiesOfServices.get(service) ?? []);
  return [present('unexplained', listNames(failing), failing, limit(served, 'unknown'))];
}

/** PostgreSQL, Redis and the store. A server responds if it responds to any process. */
function findServers(processes: readonly ProcessReport[]): Part[] {
  const seen = processes.filter(responds).flatMap(({ pulse }) => Object.entries(pulse?.servers ?? {}));
  return [...groupBy(seen, ([name]) => name)]
    .map(([name, reports]): Part => {
      const states = reports.map(([, state]) => state);
      return {
        name,
        state: (['responding', 'down'] as const).find((one) => states.includes(one)) ?? 'silent',
      };
    })
    .toSorted((one, other) => one.name.localeCompare(other.name));
}

const responds = ({ state }: Part): boolean => state === 'responding';
const isPostgres = ({ name }: Part): boolean => name.includes('postgres');
const listNames = (parts: readonly Part[]): string => parts.map(({ name }) => name).join(', ');

function limit(limited: readonly Activity[], ability: Ability): Cause['limits'] {
  return Object.fromEntries(limited.map((activity) => [activity, ability]));
}

/** A cause that ends when one of `parts` returns. */
function absent(code: CauseCode, subject: string, parts: readonly Part[], limits: Cause['limits']): Cause {
  const awaited = parts.map(({ name, state }) => ({ name, state }));
  return { ...present(code, subject, parts, limits), awaited };
}

/** A cause for which an operator has nothing to start. */
function present(code: CauseCode, subject: string, parts: readonly Part[], limits: Cause['limits']): Cause {
  return { code, subject, parts: parts.map(({ name }) => name), awaited: [], limits };
}

function groupBy<Item>(items: readonly Item[], keyOf: (item: Item) => string): Map<string, Item[]> {
  const groups = new Map<string, Item[]>();
  for (const item of items) groups.set(keyOf(item), [...(groups.get(keyOf(item)) ?? []), item]);
  return groups;
}
