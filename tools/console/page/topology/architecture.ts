import { visitors, type Frame } from '#contract/console/live.js';

/**
 * A connection between two services in the topology diagram. A `call` link carries requests, and a `watch` link only
 * monitors and controls. A `broken` link is normally invisible, and is drawn only between instances that a network
 * fault has separated.
 */
export interface ServiceLink {
  readonly from: string;
  readonly to: string;
  readonly kind: 'call' | 'watch' | 'broken';
}

/** Connections to servers that no declaration of a service has. */
const servers: Readonly<Record<string, readonly string[]>> = {
  monolith: ['redis', 'postgres'],
  inventory: ['redis'],
  search: ['postgres'],
  coordinator: ['postgres'],
};
export const watched: Readonly<Record<string, readonly string[]>> = {
  'control-plane': ['nginx', 'store'],
  'database-failover': ['postgres', 'store'],
};

/** Whether a group of servers is one of several PostgreSQL clusters, such as `account-postgres`. */
export const isNamedCluster = (service: string): boolean => service.endsWith('-postgres');

/**
 * Returns the links between the running services, for the topology diagram.
 * @param known the pairs of services that the shop reports: declared connections, and any other pair with a call
 * @param cut the pairs of services that an operator has cut apart. Such a pair gets a line even if it has no other
 *   link.
 */
export function linksOf(
  services: readonly string[],
  known: Frame['links'],
  cut: Frame['links'] = [],
): ServiceLink[] {
  const running = new Set([visitors, ...services]);
  const from = (name: string, kind: ServiceLink['kind'], others: readonly string[] = []): ServiceLink[] =>
    others.map((to) => ({ from: name, to, kind }));
  // The order service calls account only in stages without a coordinator.
  const isUsed = (link: ServiceLink): boolean =>
    link.kind === 'broken' ||
    (link.from !== link.to &&
      !(link.from === 'order' && link.to === 'account' && running.has('coordinator')));
  const replicated = [...running].filter((name) => /^store$|postgres$/.test(name));
  return [
    ...from(visitors, 'call', ['nginx']),
    ...from(running.has('nginx') ? 'nginx' : visitors, 'call', ['monolith']),
    ...[...running].flatMap((name) => [
      ...from(name, 'call', servers[name]),
      ...from(name, 'watch', watched[name]),
    ]),
    ...from('database-failover', 'watch', [...running].filter(isNamedCluster)),
    ...known.flatMap(([name, to]) => from(name, 'call', [to])),
    ...cut.flatMap(([name, to]) => from(name, 'broken', [to])),
    ...replicated.flatMap((name) => from(name, 'broken', [name])),
  ].filter((link) => running.has(link.from) && running.has(link.to) && isUsed(link));
}
