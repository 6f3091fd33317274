import { setTimeout as delay } from 'node:timers/promises';

import { connectionProbeMs, ConnectionWatch } from '#database/postgres/connection-watch.js';
import { sqlState } from '#database/postgres/sql-state.js';

import type { RunningProcess } from './run-record.js';
import type { ServerActs } from './server-acts.js';
import type { ShopParts } from './shop-parts.js';

/**
 * With one more failed probe, a server has accepted no connection for 12 s. By then, the database failover has replaced
 * a primary if it can.
 */
const maxFailedProbes = 5;

/**
 * The liveness probe of the launcher: kills each PostgreSQL server that has stopped accepting connections. The supervisor
 * then treats the server as crashed, so it restarts in the role that its cluster's record gives it.
 */
export class HungServers {
  /** By the process id of the postmaster. */
  private readonly watches = new Map<number, ConnectionWatch>();

  constructor(
    private readonly shop: Pick<ShopParts, 'site' | 'current'>,
    private readonly acts: Pick<ServerActs, 'isPaused'>,
  ) {}

  async watch(hasStopped: () => boolean): Promise<void> {
    while (!hasStopped()) {
      void this.check();
      await delay(connectionProbeMs * this.shop.current.values.postgres.patience, undefined, { ref: false });
    }
  }

  /** Probes each server once. Resolves when these probes have ended. */
  async check(): Promise<void> {
    const servers = this.shop.site.supervisor.running().filter(({ kind }) => kind === 'postgres');
    for (const pid of this.watches.keys())
      if (!servers.some((server) => server.pid === pid)) this.watches.delete(pid);
    await Promise.all(servers.map((server) => this.checkServer(server)));
  }

  private async checkServer({ name, pid, port }: RunningProcess): Promise<void> {
    const { supervisor, progress } = this.shop.site;
    const watch = this.watches.get(pid) ?? newWatch(port);
    this.watches.set(pid, watch);
    // `tristate process pause` stops a server for a chosen time.
    if (this.acts.isPaused(pid)) return watch.reset();
    const probed = watch.probe();
    if (watch.isRefusing) {
      progress.line(`! ${name} accepts no new connections, and is killed`);
      await supervisor.kill(name);
    }
    await probed;
  }
}

function newWatch(port: number): ConnectionWatch {
  return new ConnectionWatch({
    connectionString: `postgres://postgres@127.0.0.1:${port}/postgres`,
    maxFailedProbes,
    // A restart does not help against a rule in pg_hba.conf, and would end the sessions that still work.
    toleratedStates: [sqlState.invalidAuthorization],
  });
}
