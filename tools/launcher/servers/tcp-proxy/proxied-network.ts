import { serverName } from '#contract/database/cluster-names.js';
import type { ShopPlan } from '../../plan/plan.js';
import { findFreePorts } from '../../system/ports.js';
import type { ProcessPlan } from '../../supervisor/process-supervisor.js';
import type { TcpProxyOptions } from './tcp-proxy.js';
import { throughProxies } from './through-proxies.js';

/** A port of a process. Its clients know it as `knownPort`. */
interface Destination {
  readonly name: string;
  readonly port: number;
  readonly knownPort: number;
}

interface Route {
  readonly from: string;
  readonly to: Destination;
  readonly listenPort: number;
}

/** nginx, or the customers where there is none. */
const entrance = 'clients';

/** A proxy from each service to each port of the shop, and one before each service. So every connection has two known ends. */
export class ProxiedNetwork {
  private constructor(
    /** Without nginx, the proxies have the public ports, and the instances have other ones than planned. */
    readonly plan: ShopPlan,
    readonly controlPort: number,
    private readonly routes: readonly Route[],
  ) {}

  /** @param taken ports that the plan has, or may have */
  static async open(planned: ShopPlan, hasNginx: boolean, taken: readonly number[]): Promise<ProxiedNetwork> {
    const count = planned.services.length * (destinationsOf(planned).length + 1) + 1;
    const free = await findFreePorts(count, taken);
    const next = (): number => free.pop() ?? 0;
    const entrances = planned.services.map((service) => {
      const [listenPort, httpPort] = hasNginx ? [next(), service.httpPort] : [service.httpPort, next()];
      const route = { from: entrance, to: destination(service.name, httpPort), listenPort };
      return { service: { ...service, httpPort }, route };
    });
    const plan = { ...planned, services: entrances.map(({ service }) => service) };
    const calls = plan.services.flatMap(({ name: from }) =>
      destinationsOf(plan).flatMap((to) => (to.name === from ? [] : [{ from, to, listenPort: next() }])),
    );
    const routes = [...entrances.map(({ route }) => route), ...calls];
    return new ProxiedNetwork(plan, plan.proxyControlPort ?? next(), routes);
  }

  get proxies(): TcpProxyOptions[] {
    return this.routes.map(({ from, to, listenPort }) => ({
      name: `${from}->${to.name}`,
      listenPort,
      targetPort: to.port,
      mirrorsRefusal: true,
    }));
  }

  /** Address at which nginx reaches the instance that has this HOST:PORT. */
  entranceOf(address: string): string {
    const route = this.routes.find(({ from, to }) => from === entrance && address.endsWith(`:${to.port}`));
    return route === undefined ? address : `127.0.0.1:${route.listenPort}`;
  }

  /** Makes a service connect through its proxies. */
  redirect(service: ProcessPlan): ProcessPlan {
    const own = this.routes.filter(({ from }) => from === service.name);
    const routes = own.map(({ to, listenPort }) => [to.knownPort, listenPort] as const);
    return throughProxies(service, routes);
  }
}

function destinationsOf({ services, members, clusters, redisPort, store }: ShopPlan): Destination[] {
  return [
    ...services.flatMap(({ name, httpPort, callPort }) => [
      destination(name, httpPort),
      ...(callPort === undefined ? [] : [destination(name, callPort)]),
    ]),
    ...members.map(({ name, port, proxyPorts }) => destination(name, port, proxyPorts?.clients)),
    ...(members.length === 0 ? clusters.map(({ name, port }) => destination(serverName(name), port)) : []),
    ...(redisPort === undefined ? [] : [destination('redis', redisPort)]),
    ...store.map(({ name, clientPort }) => destination(name, clientPort)),
  ];
}

function destination(name: string, port: number, knownPort = port): Destination {
  return { name, port, knownPort };
}
