import { setTimeout as delay } from 'node:timers/promises';
import { renderFrontDoor } from '#nginx/front-door.js';
import type { UpstreamServer } from '#nginx/upstream.js';
import type { FrontDoorStrategy } from '#protocols/balancing/strategy.js';
import { Failure } from '#client/failure.js';
import { TemporaryNginx } from '#compare/nginx/temporary-nginx.js';
import { findFreePorts } from '#launcher/system/ports.js';
import type { Balancer } from './balancer.js';

/** After the signal, the new workers need this time to start. */
const reloadMs = 150;
/** The log message of nginx before each retry on another server. */
const failedAttempt = /while (?:connecting to|reading response header from|sending request to) upstream/g;

/** An nginx with the same configuration as the front door of the shop. */
export class NginxBalancer implements Balancer {
  private constructor(
    readonly port: number,
    private readonly strategy: FrontDoorStrategy,
    private readonly nginx: TemporaryNginx,
  ) {}

  static async start(
    strategy: FrontDoorStrategy,
    servers: readonly UpstreamServer[],
  ): Promise<NginxBalancer> {
    const [port = 0] = await findFreePorts(1);
    const nginx = new TemporaryNginx(configure(port, strategy, servers));
    if (await nginx.starts(port)) return new NginxBalancer(port, strategy, nginx);
    await nginx.close();
    throw new Failure(`nginx did not start for ${strategy}:\n${nginx.log}`);
  }

  async update(servers: readonly UpstreamServer[]): Promise<void> {
    this.nginx.reload(configure(this.port, this.strategy, servers));
    await delay(reloadMs);
  }

  async retries(): Promise<number> {
    return this.nginx.log.match(failedAttempt)?.length ?? 0;
  }

  close(): Promise<void> {
    return this.nginx.close();
  }
}

function configure(port: number, strategy: FrontDoorStrategy, servers: readonly UpstreamServer[]): string {
  const ofShop = renderFrontDoor({
    listen: `127.0.0.1:${port}`,
    workers: 1,
    upstreamKeepAlive: 64,
    orderDeadlineMs: 5_000,
    strategy,
    upstreams: new Map([['inventory', servers]]),
  });
  // The clients of the lab name their addresses in a header. The shop itself must not trust that header.
  return ofShop.replaceAll(/\$(?:binary_)?remote_addr/g, '$http_x_forwarded_for');
}
