/** What customers can do according to the declared dependencies of the services, and the states of their parts. */
import { groupByCluster, shortClusterName } from '../database/cluster-names.js';
import { builtInDeclarations, servicesWhere, type Declarations } from '../declarations.js';
import { isBuiltIn } from '../service-names.js';
import { requestsOf, type Activity } from './availability-results.js';
import {
  abilities,
  newCause,
  responds,
  type Cause,
  type Expectation,
  type Part,
  type ProcessReport,
  type Verdict,
} from './availability.js';
import type { NodeState } from './pulse.js';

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

interface Shop extends ShopReports {
  readonly declarations: Declarations;
  /** PostgreSQL, Redis and the store. */
  readonly servers: readonly Part[];
}

/** A read needs any one server of its database, and a write needs the primary. */
type Access = 'cached-read' | 'read' | 'write';
const accessOf: Readonly<Record<Activity, Access>> = {
  orders: 'write',
  pages: 'cached-read',
  logIns: 'read',
};

const works: Verdict = { ability: 'yes', causes: [] };

export function expectFromParts(reports: ShopReports): Expectation {
  const { nginx, processes } = reports;
  const same = (verdict: Verdict): Expectation => ({
    orders: verdict,
    pages: verdict,
    logIns: verdict,
    stopped: [],
    survived: [],
  });
  if (nginx !== undefined && nginx !== 'responding')
    return same({ ability: 'no', causes: describeAbsent([{ name: 'nginx', state: nginx }]) });
  if (processes.every((one) => one.pulse === undefined && responds(one)))
    return same({ ability: 'unknown', causes: [newCause('no-report', '', [])] });
  const declarations = processes.find(({ pulse }) => pulse?.declarations)?.pulse?.declarations;
  const shop = {
    ...reports,
    declarations: declarations ?? builtInDeclarations,
    servers: findServers(processes),
  };
  const orders = judgeActivity('orders', shop);
  const stopped = servicesWhere(shop.declarations, (_, service) => !isBuiltIn(service))
    .filter((service) => shop.declarations[service]?.orderBranch === undefined)
    .map((service) => ({ service, ...judgeService(service, 'read', shop) }))
    .filter(({ ability }) => ability === 'no');
  const known = [...stopped.flatMap(({ causes }) => causes), ...findLostQuorum(shop)];
  const named = [...known, ...orders.causes].flatMap(({ parts }) => parts.map(({ name }) => name));
  const spares = [...processes, ...shop.servers].filter(({ name }) => !named.includes(name));
  return {
    orders,
    pages: judgeActivity('pages', shop),
    logIns: judgeActivity('logIns', shop),
    stopped: stopped.map(({ service }) => service),
    survived: [...known, ...describeAbsent(spares)],
  };
}

/** nginx passes a request to a further service with a matching route, if the first service does not respond. */
function judgeActivity(activity: Activity, shop: Shop): Verdict {
  const { declarations } = shop;
  const branches = servicesWhere(declarations, ({ orderBranch }) => orderBranch !== undefined);
  const judgeOwner = (owner: string): Verdict => {
    if (activity !== 'orders') return judgeService(owner, accessOf[activity], shop);
    const needed = [owner, ...(declarations[owner]?.calls ?? []), ...branches];
    return needsAll(needed.map((service) => judgeService(service, 'write', shop)));
  };
  const judgePath = (path: string): Verdict => {
    const matches = (route: string): boolean => route === `${path}$` || `${path}/`.startsWith(`${route}/`);
    const owners = servicesWhere(declarations, ({ routes = [] }) => routes.some(matches));
    const verdicts = owners.filter((owner) => instancesOf(owner, shop).length > 0).map(judgeOwner);
    if (verdicts.length === 0) return judgeService('monolith', 'read', shop);
    if (!verdicts.some(({ ability }) => ability === 'yes')) return needsSome(verdicts);
    // A request waits for its timeout at a silent service that is still in the traffic.
    const silent = owners.flatMap((owner) => instancesOf(owner, shop)).filter(isSilent);
    const waits = isWatched(shop) ? [] : silent.map((one) => newCause('slow', one.service, [one]));
    return { ability: 'yes', causes: waits };
  };
  return needsSome(requestsOf[activity].paths.map(judgePath));
}

/** Returns the processes of a service, or those that contain its module. A monolith says so only while it responds. */
function instancesOf(service: string, { processes }: Shop): readonly ProcessReport[] {
  const containing = processes.find(({ pulse }) => pulse?.clusters?.[service] !== undefined)?.service;
  return processes.filter((one) => one.service === service || one.service === containing);
}

function judgeService(service: string, access: Access, shop: Shop): Verdict {
  const instances = instancesOf(service, shop);
  const [first] = instances;
  // The stage has no such service.
  if (first === undefined) return works;
  const running = instances.filter(responds);
  if (running.length === 0) return { ability: 'no', causes: describeAbsent(instances, first.service) };
  const servers = findServers(running);
  const clusters =
    running.find(({ pulse }) => pulse?.clusters)?.pulse?.clusters?.[service] ??
    groupByCluster(servers.filter(isPostgres)).keys();
  const data = needsSome(Array.from(clusters, (shard) => judgeCluster(shard, access, running, shop)));
  if (data.ability === 'no') {
    const hasCache = servers.some((one) => one.name === 'redis' && responds(one));
    return access === 'cached-read' && hasCache ? { ...data, ability: 'partly' } : data;
  }
  if (service === 'coordinator' && running.every(({ pulse }) => pulse && pulse.term === undefined))
    return { ability: 'no', causes: [newCause('no-leader', service, running)] };
  // Only nginx retries a refused connection.
  const harmful = describeAbsent(
    instances.filter(({ state }) => (state === 'silent' ? !isWatched(shop) : shop.nginx === undefined)),
  );
  return harmful.length === 0 ? data : needsAll([data, { ability: 'partly', causes: harmful }]);
}

function judgeCluster(cluster: string, access: Access, users: readonly ProcessReport[], shop: Shop): Verdict {
  const subject = { cluster: shortClusterName(cluster) };
  const members = groupByCluster(shop.servers.filter(isPostgres)).get(cluster) ?? [];
  const missing = members.filter((one) => !responds(one));
  if (missing.length > 0 && missing.length === members.length)
    return { ability: 'no', causes: describeAbsent(members, subject) };
  if (access !== 'write') return works;
  const refusing = users.filter(({ pulse }) => pulse?.refusals?.[cluster] !== undefined);
  if (refusing.some(({ pulse }) => pulse?.refusals?.[cluster] === 'no-synchronous-replica'))
    return { ability: 'no', causes: [newCause('no-replica', subject, missing)] };
  const primaries = members.filter(({ name }) =>
    shop.processes.some((one) => responds(one) && one.pulse?.leases?.[name] === 'valid'),
  );
  if (primaries.some(responds)) {
    // Another process has a primary, so the refusing processes are cut off from it.
    const ability = refusing.length === users.length ? 'no' : 'partly';
    const causes = refusing.map((one) => newCause('no-primary', one.name, [one]));
    return refusing.length === 0 ? works : { ability, causes };
  }
  // A silent primary keeps its lease for a while, but confirms no write.
  if (refusing.length === 0 && primaries.length === 0) return works;
  const { waiting, mode } = shop.clusters.find(({ name }) => name === cluster) ?? {};
  const isStuck = waiting !== undefined && (waiting.servers.length > 0 || mode === 'cold');
  const failovers = instancesOf('database-failover', shop);
  const causes = [
    newCause(isStuck ? 'no-promotion' : 'no-primary', subject, missing),
    ...(failovers.some(responds) ? findLostQuorum(shop) : describeAbsent(failovers, 'database-failover')),
  ];
  return { ability: 'no', causes };
}

function findLostQuorum({ servers }: Shop): Cause[] {
  const members = servers.filter(({ name }) => /^store-\d+$/.test(name));
  const lost = members.filter((one) => !responds(one));
  return lost.length > 0 && 2 * lost.length >= members.length ? [newCause('no-quorum', 'store', lost)] : [];
}

/** Returns a cause for each part that does not respond, or one cause for `whole` if all its parts share a state. */
function describeAbsent(parts: readonly Part[], whole?: Cause['subject']): Cause[] {
  const codeOf = ({ state }: Part): 'down' | 'silent' => (state === 'down' ? 'down' : 'silent');
  const absent = parts.filter((one) => !responds(one));
  const [code, ...others] = new Set(absent.map(codeOf));
  return whole !== undefined && code !== undefined && others.length === 0
    ? [newCause(code, whole, absent)]
    : absent.map((one) => newCause(codeOf(one), one.name, [one]));
}

/** For requests that need each of the parts. */
function needsAll(verdicts: readonly Verdict[]): Verdict {
  const ability = abilities.find((worst) => verdicts.some((one) => one.ability === worst)) ?? 'yes';
  return { ability, causes: verdicts.flatMap((one) => (one.ability === ability ? one.causes : [])) };
}

/** For requests that are spread over the parts, such as shards. */
function needsSome(verdicts: readonly Verdict[]): Verdict {
  const [ability = 'yes', ...others] = new Set(verdicts.map((one) => one.ability));
  return { ability: others.length > 0 ? 'partly' : ability, causes: verdicts.flatMap((one) => one.causes) };
}

/** A server responds if it responds to any process. */
function findServers(processes: readonly ProcessReport[]): Part[] {
  const seen = processes.filter(responds).flatMap(({ pulse }) => Object.entries(pulse?.servers ?? {}));
  return [...new Set(seen.map(([name]) => name))].toSorted().map((name) => {
    const states = seen.flatMap(([server, state]) => (server === name ? state : []));
    return { name, state: (['responding', 'down'] as const).find((one) => states.includes(one)) ?? 'silent' };
  });
}

/** Only the control plane takes a silent instance out of the traffic. */
const isWatched = ({ processes }: Shop): boolean =>
  processes.some((one) => one.service === 'control-plane' && responds(one));

const isSilent = ({ state }: Part): boolean => state === 'silent';

const isPostgres = ({ name }: Part): boolean => /(^|-)postgres(-\d+)?$/.test(name);
