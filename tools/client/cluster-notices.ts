/** Sentences about the database clusters that an operator must not miss. Several commands print them. */
import { serverName, shortClusterName } from '#contract/database/cluster-names.js';
import type { Cluster } from './database-client.js';

/** A function, because the first formatter of a process loads ICU's list of locales, which slows down a command. */
const listOf = (names: readonly string[]): string => new Intl.ListFormat('en').format(names);

/** Returns one notice if a cluster runs with `none`. */
export function describeAsynchronous(clusters: readonly Cluster[]): string[] {
  const names = clusters.flatMap(({ name, synchronous }) => (synchronous === 'none' ? serverName(name) : []));
  if (names.length === 0) return [];
  const loss =
    clusters.length > 1 ? 'confirmed orders, or a debit while its order stays' : 'confirmed orders';
  return [
    `synchronous is none on ${listOf(names)}: a failover can lose ${loss}. ` +
      '`tristate database synchronous flush` prevents that.',
  ];
}

/** Returns one notice for each failover that may have lost acknowledged writes. */
export function describeLosses(clusters: readonly Cluster[]): string[] {
  return clusters.flatMap(({ lossyFailovers = [] }) =>
    lossyFailovers.map(
      ({ epoch, primary, beganAt }) =>
        `The failover to ${primary} at ${beganAt} (epoch ${epoch}) may have lost acknowledged writes.`,
    ),
  );
}

/** Says for which servers a cluster waits, why, and what the operator can do. Empty while the cluster takes writes. */
export function describeWaiting(cluster: Cluster): string[] {
  const { name, primary, waiting, members, mode, synchronous, synchronousReplicas } = cluster;
  const option = name === '' ? '' : ` --cluster ${shortClusterName(name)}`;
  if (waiting === undefined) {
    if (primary === null || synchronous === 'none' || synchronousReplicas > 0) return [];
    const replicas = members.flatMap((one) => (one.name === primary ? [] : one.name));
    return [
      `Writes are refused until ${replicas.join(' or ')} follows ${primary}, because each write needs a replica. Reads go on.`,
      `Start a replica. Or accept that a failover can lose new orders: \`tristate database synchronous none${option}\`.`,
    ];
  }
  if (members.every(({ isEmpty }) => isEmpty === true))
    return [
      `All servers have lost their data. The log of ${waiting.lostPrimary} says how to restore or reset the shop.`,
    ];
  const { lostPrimary, servers } = waiting;
  const replicas = members.filter(({ role }) => role === 'replica').map((one) => one.name);
  if (servers.length === 0 && replicas.length > 0)
    return mode === 'cold'
      ? [
          `Failover is manual. Start ${lostPrimary} again, or promote a replica: \`tristate database failover${option}\`.`,
        ]
      : [];
  const awaited = servers.includes(lostPrimary) ? [] : servers;
  const others = awaited.length > 0 ? `, or for ${listOf(awaited)}` : '';
  const reason =
    servers.length === 0
      ? 'No replica responds.'
      : 'No other server is certain to have every confirmed order.';
  const force = `If that data is gone for good: \`tristate database failover --force${option}\`.`;
  return [
    `The cluster waits for its primary ${lostPrimary}${others}. ${reason}`,
    `Start ${awaited.length > 0 ? `${lostPrimary} or ${listOf(awaited)}` : lostPrimary} again, with the data. ${replicas.length > 0 ? force : ''}`.trimEnd(),
  ];
}
