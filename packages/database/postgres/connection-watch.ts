import { Socket } from 'node:net';
import { newClient } from './connect.js';
import { connectionOptions } from './connection-options.js';
import { hasSqlState, sqlState } from './sql-state.js';

/** Interval of the probes, which the caller multiplies by its patience. The server forks a process for each probe. */
export const connectionProbeMs = 2_000;

/** A probe outlives the following probes, so that a server that accepts connections slowly counts as working. */
const probeTimeoutMs = 60_000;

interface ConnectionWatchOptions {
  /** The password is not used. */
  readonly connectionString: string;
  /** Probes that may fail in a row. The latest probe, which may still be in flight, is not counted. */
  readonly maxFailedProbes: number;
  /** SQLSTATEs of further rejections that do not count as failures. */
  readonly toleratedStates?: readonly string[];
}

/**
 * Finds out whether a server accepts new connections. An open session cannot tell: it has a process of its own, which
 * keeps working while the postmaster is stopped, cannot fork, or waits in a smart shutdown.
 *
 * "Too many connections" is no failure. It is caused by load, which would fill a restarted or promoted server too.
 * Time is counted in probes, so that a pause of this process is not blamed on the server.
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
      // A server that has just started may be in a long recovery, which a restart would repeat.
      ...(this.hasAccepted ? [] : [sqlState.cannotConnectNow]),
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
