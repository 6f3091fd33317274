import { serviceNames, type ServiceName } from '#contract/service-names.js';
import { hasSplitData } from './layout.js';
import { hasMachines, missingMachine } from './plan-machines.js';
import type { Values } from './values.js';

/** Why a value has no effect in this topology; undefined if it has one. */
type Obstacle = (values: Values, path: string) => string | undefined;

const none: Obstacle = () => undefined;
const needs =
  (isMet: (values: Values) => boolean, reason: string): Obstacle =>
  (values) =>
    isMet(values) ? undefined : reason;
const needsService = (service: ServiceName): Obstacle =>
  needs(({ services }) => (services[service]?.replicas ?? 0) > 0, `services.${service}.replicas is 0`);
const needsReplicas = needs(({ postgres }) => postgres.replicas > 0, 'postgres.replicas is 0');
const needsNginx = needs(({ frontDoor }) => frontDoor.enabled, 'frontDoor.enabled is false');
const needsCalls = needs(
  ({ services }) => services.monolith.replicas === 0,
  'the monolith makes no remote calls',
);

/** A split monolith uses the databases of these services. */
const contexts: readonly ServiceName[] = ['order', 'inventory', 'account'];

function needsDatabase(service: ServiceName): Obstacle {
  return (values, path) => {
    const isSplit = values.services.monolith.replicas > 0 && values.postgres.split;
    if (isSplit && service === 'monolith') return 'postgres.split is true';
    return isSplit && contexts.includes(service) ? undefined : needsService(service)(values, path);
  };
}

/** Values that name the user's own PostgreSQL and Redis. */
export const externalValues =
  /^(postgres\.(enabled|external\.(host|port|readHost|readPort|databases(\..+)?|tls\.mode))|redis\.(externalUrl|sentinels))$/;

/** The values that the launcher knows. Any other value is reported, so that a new one cannot be ignored silently. */
const localValues: readonly (readonly [RegExp, Obstacle])[] = [
  [/^(stage\.\w+|log\.level|node\.max(Old|Semi)SpaceMb|monitoring\.otlpEndpoint)$/, none],
  [/^(services\.[\w-]+|postgres|store)\.replicas$/, none],
  [/^(frontDoor|redis|overload|console)\.enabled$/, none],
  ...serviceNames.flatMap((service): [RegExp, Obstacle][] => [
    [new RegExp(`^services\\.${service}\\.database$`), needsDatabase(service)],
    [new RegExp(`^services\\.${service}\\.databasePoolSize$`), needsService(service)],
  ]),
  [
    /^services\.(order|inventory|account)\.program$/,
    (values, path) => needsService(path.split('.')[1] ?? '')(values, path),
  ],
  [/^services\.[\w-]+\.canary(\.(program|replicas|percent))?$/, none],
  [
    /^services\.[\w-]+\.canary\.image$/,
    ({ services }, path) =>
      services[path.split('.')[1] ?? '']?.canary?.image
        ? 'this machine runs programs instead of images'
        : undefined,
  ],
  [
    /^services\.[\w-]+\.(program|database|databasePoolSize|calls|participant|orderBranch|orderBranchPosition)$/,
    none,
  ],
  [/^services\.[\w-]+\.(env(\.\w+)?|secretEnv)$/, none],
  [/^extraEnv$/, () => 'this shop does not run in Kubernetes (services.NAME.env works everywhere)'],
  [/^services\.[\w-]+\.(routes|timeoutMs)$/, needsNginx],
  [/^(transport|balancing\.grpc)$/, needsCalls],
  [/^(orders\.(deadlineMs|retention)|catalogue\.products)$/, none],
  [/^orders\.(protocol|allowUnsafeProtocols|maxInFlight|batching)$/, needsService('coordinator')],
  [/^(frontDoor\.(workers|upstreamKeepAlive|trustedProxies)|balancing\.frontDoor)$/, needsNginx],
  [
    /^(balancing\.(adaptive|eject)|heartbeat\.(intervalMs|detector|keepShare|slowStartMs))$/,
    needsService('control-plane'),
  ],
  [/^postgres\.(orderShards|maxPreparedTransactions|sharedBuffersMb|networkFaults|patience)$/, none],
  [/^monitoring\.invariants\.intervalSeconds$/, needsService('control-plane')],
  [/^postgres\.split$/, needsService('monolith')],
  [/^postgres\.layout$/, needs(hasSplitData, 'the monolith keeps all data in one database below stage 8')],
  [/^postgres\.(synchronous|failover|maxReplicaLagMs)$/, needsReplicas],
  [/^consistency\.(default|readYourWrites|windowMs|waitMs)$/, none],
  [
    /^overload\.(orders|reads)InFlight$/,
    needs(({ overload }) => overload.enabled, 'overload.enabled is false'),
  ],
  [
    /^store\.external$/,
    (values, path) => needsReplicas(values, path) && needsService('control-plane')(values, path),
  ],
  [/^store\.(user|prefix)$/, needs(({ store }) => store.external !== '', 'store.external is empty')],
  [
    /^(store\.\w+Secret|secrets\.existingStore)$/,
    () => 'this machine has no Secrets (docs/how-it-works/store.md has variables that name files)',
  ],
  [/^redis\.maxMemoryMb$/, needs(({ redis }) => redis.enabled, 'redis.enabled is false')],
  [externalValues, () => 'without --external the shop starts a PostgreSQL and a Redis of its own'],
  [
    /^(postgres\.external\.|redis\.caSecret$|secrets\.existing(Database|Redis)$)/,
    () => 'this machine has no Secrets (docs/reference/standard-engines.md has variables that name files)',
  ],
  [
    /^(store\.(user|prefix|caSecret|clientCertSecret)|secrets\.existingStore)$/,
    () => 'the variables TRISTATE_STORE_* configure etcd on this machine (docs/how-it-works/store.md)',
  ],
  [/^machines\.(cpu|overrides)$/, none],
  [/^machines\.overrides\./, (values, path) => missingMachine(path.split('.').at(-1) ?? '', values)],
  [/^machines\.method$/, needs(hasMachines, 'machines.cpu is 0')],
  [/^postgres\.placement$/, needs(hasMachines, 'this shop has no machines, and does not run in Kubernetes')],
  [/^(exposure|console)\.port$/, () => '--port and --console-port choose the ports on this machine'],
];

/** Notices about those of the values at `paths` that do not act on a shop on this machine, one for each reason. */
export function noticesWithoutEffect(paths: readonly string[], values: Values): string[] {
  const byReason = new Map<string, string[]>();
  for (const path of paths) {
    const [, obstacle] = localValues.find(([pattern]) => pattern.test(path)) ?? [];
    const reason = obstacle === undefined ? 'this shop does not run in Kubernetes' : obstacle(values, path);
    if (reason !== undefined) byReason.set(reason, [...(byReason.get(reason) ?? []), path]);
  }
  return [...byReason].map(([reason, all]) => `No effect, because ${reason}: ${all.join(', ')}`);
}
