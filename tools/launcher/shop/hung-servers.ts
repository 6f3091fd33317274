import { setTimeout as delay } from 'node:timers/promises';

import { connectionProbeMs, ConnectionWatch } from '#database/postgres/connection-watch.js';
import { sqlState } from '#database/postgres/sql-state.js';

import type { RunningProcess } from '../state/run-record.js';
import type { ServerActions } from '../faults/server-actions.js';
import type { ShopParts } from '../servers/shop-parts.js';

/**
 * The number of consecutive failed probes that is tolerated. A server is killed after the sixth failure, when it has
 * accepted no connection for 12 s. By then, the failover service has replaced a hung primary if it can.
 */
const maxFailedProbes = 5;

/**
 * The liveness probe of the launcher: kills each PostgreSQL server that has stopped accepting connections. The supervisor
 * then treats the server as crashed, so it restarts in the role that its cluster's record gives it.
 */
export class HungServers {
  /** The connection watch of each server, by the process id of its postmaster. */
  private readonly watches = new Map<number, ConnectionWatch>();

  constructor(
    private readonly shop: Pick<ShopParts, 'site' | 'current'>,
    private readonly actions: Pick<ServerActions, 'isPaused'>,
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
    // A server that was paused on purpose with `tristate process pause` is not hung, and must not be killed.
    if (this.actions.isPaused(pid)) return watch.reset();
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
    // A rejection by pg_hba.conf does not count as a failed probe. A restart would not fix the rejection, and would
    // end the working sessions.
    toleratedStates: [sqlState.invalidAuthorization],
  });
}
