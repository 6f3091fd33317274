import { sharedCluster } from '#contract/database/cluster-names.js';
import { clusterDatabase } from '#database/postgres/replication-names.js';

import { databasesOf, type ContextDatabaseNames, type PlannedService } from '../plan/plan.js';
import { clientPort, findCluster, type PlannedCluster, type PlannedMember } from '../plan/plan-clusters.js';
import type { StateFolder } from '../state/state-folder.js';
import type { Values } from '../plan/topology.js';
import { passwordOf, passwordPath } from './roles.js';

interface DatabaseServers {
  readonly state: StateFolder;
  readonly values: Values;
  readonly clusters: readonly PlannedCluster[];
}

/** A process with several databases replaces this by the name of each one. */
const placeholder = '{database}';

/** The variables that tell a service its databases and their servers. Empty for a service without a database. */
export function serviceDatabaseEnvironment(
  service: PlannedService,
  { state, values, clusters }: DatabaseServers,
): Record<string, string> {
  const { database = placeholder, databaseRole: role = placeholder, contexts } = service;
  const databases = databasesOf(service);
  // The database failover watches all clusters, and each of them has its database.
  const used =
    database === clusterDatabase ? clusters : databases.flatMap((name) => findCluster(clusters, name) ?? []);
  const [first] = used;
  if (first === undefined) return {};
  for (const name of contexts === undefined ? [role] : databases) passwordOf(state, name);
  const members = database === clusterDatabase ? clusters.flatMap((one) => one.members) : first.members;
  const isNamed = first.name !== sharedCluster && database !== clusterDatabase;
  const hasSeveralClusters = isNamed && contexts !== undefined;
  return {
    TRISTATE_DATABASE_URL: urlOf(first, role, database),
    TRISTATE_DATABASE_PASSWORD_FILE: passwordPath(state, role),
    ...(contexts !== undefined && { TRISTATE_DATABASE_CONTEXTS: contextsText(contexts) }),
    TRISTATE_DATABASE_POOL_SIZE: String(service.databasePoolSize),
    TRISTATE_DATABASE_MEMBERS: hasSeveralClusters ? '' : memberAddresses(members, clientPort),
    TRISTATE_DATABASE_MAX_REPLICA_LAG_MS: String(values.postgres.maxReplicaLagMs),
    ...(isNamed && !hasSeveralClusters && { TRISTATE_DATABASE_CLUSTER: first.name }),
    ...(hasSeveralClusters && { TRISTATE_DATABASE_SERVERS: serversText(used) }),
  };
}

/** `postgres-1=127.0.0.1:5001,postgres-2=127.0.0.1:5002` */
export function memberAddresses(
  members: readonly PlannedMember[],
  portOf: (member: PlannedMember) => number,
): string {
  return members.map((member) => `${member.name}=127.0.0.1:${portOf(member)}`).join(',');
}

function urlOf({ members: [first], port }: PlannedCluster, role: string, database: string): string {
  return `postgres://${role}@127.0.0.1:${first === undefined ? port : clientPort(first)}/${database}`;
}

/** `account=account;orders=order_1,order_2` */
function contextsText(contexts: ContextDatabaseNames): string {
  return Object.entries(contexts)
    .map(([context, names]) => `${context}=${names.join(',')}`)
    .join(';');
}

/** JSON with the cluster and the servers of each database. */
function serversText(clusters: readonly PlannedCluster[]): string {
  const entries = clusters.flatMap((cluster) =>
    cluster.databases.map((database) => [
      database,
      {
        cluster: cluster.name,
        url: urlOf(cluster, database, database),
        members: memberAddresses(cluster.members, clientPort),
      },
    ]),
  );
  return JSON.stringify(Object.fromEntries(entries));
}
