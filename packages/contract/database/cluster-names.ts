/**
 * Names of the PostgreSQL clusters and of their servers. With `postgres.layout: separate` each database has a cluster of
 * its own, and the name of a server begins with that of its cluster.
 */

/** The one cluster of the layout `shared`. Its servers have no prefix. */
export const sharedCluster = '';

/** `shop-order-1` for `shop_order_1`: the name is a part of host names, which have no underscore. */
export function clusterOfDatabase(database: string): string {
  return database.replaceAll('_', '-');
}

/** The name of a cluster's only server, and the stem of its members' names: `account-postgres`, or `postgres`. */
export function serverName(cluster: string): string {
  return cluster === sharedCluster ? 'postgres' : `${cluster}-postgres`;
}

/** `account-postgres-2`, or `postgres-2`. Members count from 1. */
export function memberName(cluster: string, number: number): string {
  return `${serverName(cluster)}-${number}`;
}

/** The cluster of a member or of a single server. A name without a prefix belongs to the shared cluster. */
export function clusterOfMember(member: string): string {
  return /^(.+)-postgres(-\d+)?$/.exec(member)?.[1] ?? sharedCluster;
}

/** The name that people use, and that is the same at the stages 8 to 10: `account` for `shop-account`. */
export function shortClusterName(cluster: string): string {
  return cluster.replace(/^shop-/, '');
}

/** The cluster that a person means: by its name, its short name, or as `order` for `orders`. */
export function matchCluster(word: string, clusters: readonly string[]): string | undefined {
  const name = clusterOfDatabase(word);
  return (
    clusters.find((cluster) => cluster === name) ??
    clusters.find((cluster) => [name, `${name}s`].includes(shortClusterName(cluster)))
  );
}

/** The members by the name of their cluster, in the given order. */
export function groupByCluster<Member extends { readonly name: string }>(
  members: readonly Member[],
): Map<string, Member[]> {
  return Map.groupBy(members, ({ name }) => clusterOfMember(name));
}
