/** Reads the layout and the settings from the running PostgreSQL servers, and compares them with `evolve.json`. */
import type { SynchronousMode } from '#contract/choices.js';
import { serverName } from '#contract/database/cluster-names.js';
import type { EvolveServers } from '#contract/evolve.js';
import { clustersOf } from '../plan/plan.js';
import type { ShopParts } from '../servers/shop-parts.js';
import { layoutOf } from '../plan/values/layout.js';
import { failoverOf } from './cluster-settings.js';
import { serverOf, type ShopDatabases } from './shop-databases.js';
import type { StageState } from './stage-state.js';

interface PrimaryRow {
  readonly databases: string[];
  readonly replicas: number;
  readonly synchronous: SynchronousMode;
}

/**
 * Reads a primary's databases, connected replicas and synchronous mode. The launcher's sessions override
 * `synchronous_commit`, so the server's own setting is read from the configuration files.
 */
const ofPrimary = `SELECT
  ARRAY(SELECT datname::text FROM pg_database WHERE datname = ANY ($1) ORDER BY datname) AS databases,
  (SELECT count(DISTINCT application_name)::int FROM pg_stat_replication
    WHERE application_name = ANY ($2) AND state IN ('catchup', 'streaming')) AS replicas,
  CASE
    WHEN current_setting('synchronous_standby_names') = '' THEN 'none'
    WHEN EXISTS (SELECT FROM pg_file_settings WHERE name = 'synchronous_commit' AND setting = 'remote_apply' AND applied)
      THEN 'remote_apply'
    ELSE 'flush'
  END AS synchronous`;

/** Asks each primary of the running stage which of the stage's databases it has, and how it replicates them. */
export async function readServers(shop: ShopParts, databases: ShopDatabases): Promise<EvolveServers> {
  const { plan } = shop.current;
  const watched = (await failoverOf(shop, shop.current)?.readAll()) ?? [];
  const clusters: EvolveServers['clusters'] = [];
  for (const { name, members } of plan.clusters) {
    const names = [plan.databases, members.map((member) => member.name)];
    const rows = await databases.query<PrimaryRow>(serverOf(name), ofPrimary, names);
    const failover = watched.find((cluster) => cluster.name === name)?.mode;
    clusters.push(...rows.map((row) => ({ name, ...row, ...(failover !== undefined && { failover }) })));
  }
  return { layout: clusters.length > 1 ? 'separate' : 'shared', clusters };
}

/**
 * Describes how the servers differ from the recorded state, for example `account-postgres has synchronous none instead
 * of flush`. Returns an empty list if they match.
 */
export function differencesFromState(servers: EvolveServers, { values, clusters }: StageState): string[] {
  if (servers.layout !== layoutOf(values))
    return [`the layout is ${servers.layout} instead of ${layoutOf(values)}`];
  const { replicas } = values.postgres;
  return clustersOf(values).flatMap(({ name, databases }) => {
    const found = servers.clusters.find((cluster) => cluster.name === name);
    if (found === undefined) return `${serverName(name)} does not run`;
    const settings = replicas > 0 ? clusters[name] : undefined;
    const compared = [
      ['databases', found.databases.toSorted().join(', '), databases.toSorted().join(', ')],
      ['replicas', found.replicas, replicas],
      ['synchronous', found.synchronous, settings?.synchronous ?? 'none'],
      ['failover', found.failover, settings?.failover],
    ] as const;
    return compared
      .filter(([, running, recorded]) => running !== recorded)
      .map(
        ([what, running, recorded]) => `${serverName(name)} has ${what} ${running} instead of ${recorded}`,
      );
  });
}
