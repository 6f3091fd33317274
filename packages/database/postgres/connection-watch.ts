import { Socket } from 'node:net';
import { newClient } from './connect.js';
import { connectionOptions } from './connection-options.js';
import { hasSqlState, sqlState } from './sql-state.js';

/**
 * Interval between two probes. The launcher multiplies it by the setting `postgres.patience`. A shorter interval adds
 * load, because the server forks a process for each probe.
 */
export const connectionProbeMs = 2_000;

/** Much longer than the probe interval, so that a server that is slow to accept connections still counts as working. */
const probeTimeoutMs = 60_000;

interface ConnectionWatchOptions {
  /** The password is not used. */
  readonly connectionString: string;
  /**
   * The number of consecutive failed probes that is tolerated. One more failure makes `isRefusing` true. The latest
   * probe never counts as failed, because it may still be in flight.
   */
  readonly maxFailedProbes: number;
  /** Additional SQLSTATEs with which the server may reject a probe without the probe counting as failed. */
  readonly toleratedStates?: readonly string[];
}

/**
 * Finds out whether a server accepts new connections. An open session cannot detect this: it has its own server
 * process, which keeps working while the postmaster is stopped, cannot fork, or waits in a smart shutdown.
 *
 * "Too many connections" does not count as a failure. It is caused by load, and the same load would use up the
 * connections of a restarted or promoted server. The class counts failed probes instead of measuring time, so that a
 * pause of this process is not mistaken for a failure of the server.
 */
export class ConnectionWatch {
  private readonly sockets = new Set<Socket>();
  private probesSinceSuccess = 0;
  private hasAccepted = false;

  constructor(private readonly options: ConnectionWatchOptions) {}

  get isRefusing(): boolean {
    return this.probesSinceSuccess > this.options.maxFailedProbes + 1;
  }

  /** Opens a connection, and closes it when the server asks for the password. Never rejects. */
  async probe(): Promise<void> {
    this.probesSinceSuccess += 1;
    const error = await this.connect();
    this.hasAccepted ||= error === undefined;
    const tolerated = [
      sqlState.tooManyConnections,
      // A server that has never accepted a probe may still be in a long crash recovery. That must not count as a
      // failure, because a restart would begin the recovery again.
      ...(this.hasAccepted || isShuttingDown(error) ? [] : [sqlState.cannotConnectNow]),
      ...(this.options.toleratedStates ?? []),
    ];
    if (error === undefined || tolerated.some((state) => hasSqlState(error, state)))
      this.probesSinceSuccess = 0;
  }

  /** Forgets the failed probes, and ends the probes in flight. */
  reset(): void {
    this.probesSinceSuccess = 0;
    for (const socket of this.sockets) socket.destroy();
  }

  /** @returns the error, or undefined if the server has accepted the connection */
  private async connect(): Promise<unknown> {
    const askedForPassword = new Error('The server has asked for the password');
    const socket = new Socket().unref().setTimeout(probeTimeoutMs, () => socket.destroy());
    this.sockets.add(socket);
    try {
      const client = newClient({
        ...connectionOptions(this.options.connectionString),
        password: () => Promise.reject(askedForPassword),
        isObserver: true,
        stream: () => socket,
      });
      await client.connect();
      return undefined;
    } catch (error) {
      return error === askedForPassword ? undefined : error;
    } finally {
      this.sockets.delete(socket);
      socket.destroy();
    }
  }
}

/**
 * A shutdown has the same SQLSTATE as a recovery, so only the message tells them apart. The message is in English,
 * because the launcher and the chart create their servers with `--no-locale`.
 */
function isShuttingDown(error: unknown): boolean {
  return error instanceof Error && error.message === 'the database system is shutting down';
}
