import { visitors, type Frame } from '#contract/console/live.js';

/** A line of the picture. `call` carries the work of requests, and `watch` only monitors and controls. */
export interface ServiceLink {
  readonly from: string;
  readonly to: string;
  readonly kind: 'call' | 'watch';
}

/** The services that each one calls, at the stages that have both. */
const callees: Readonly<Record<string, readonly string[]>> = {
  monolith: ['redis', 'postgres'],
  order: ['inventory', 'coordinator', 'postgres'],
  inventory: ['redis', 'postgres'],
  account: ['postgres'],
  search: ['postgres'],
  coordinator: ['order', 'inventory', 'account', 'postgres'],
};
const watched: Readonly<Record<string, readonly string[]>> = {
  'control-plane': ['nginx', 'store'],
  'database-failover': ['postgres', 'store'],
};
const publicServices = ['monolith', 'order', 'inventory', 'account', 'search'];

/** The links of the architecture, which an idle shop has too, and then all others that have carried a call. */
export function linksOf(services: readonly string[], observed: Frame['links']): ServiceLink[] {
  const running = new Set([visitors, ...services]);
  const door = running.has('nginx') ? 'nginx' : visitors;
  const from = (name: string, kind: ServiceLink['kind'], others: readonly string[] = []): ServiceLink[] =>
    others.map((to) => ({ from: name, to, kind }));
  return [
    ...from(visitors, 'call', ['nginx']),
    ...from(door, 'call', publicServices),
    // Without a coordinator, the order service calls the other participants itself.
    ...from('order', 'call', running.has('coordinator') ? [] : ['account']),
    ...[...running].flatMap((name) => [
      ...from(name, 'call', callees[name]),
      ...from(name, 'watch', watched[name]),
    ]),
    ...observed.flatMap(([name, to]) => from(name, 'call', [to])),
  ].filter((link) => running.has(link.from) && running.has(link.to));
}
