import type { Socket } from 'node:net';
import type pg from 'pg';

const checkMs = 1_000;

/** The parts of pg's client that its types leave out. */
interface ClientInternals {
  readonly connection: { readonly stream: Socket };
}

interface Silence {
  bytesRead: number;
  /** Time since the connection last received anything. */
  silentMs: number;
  /** The part of that time in which the connection was in use. */
  waitingMs: number;
}

/**
 * Closes the connections of a pool to a server whose machine has vanished. Such a machine ends no connection, its
 * `statement_timeout` is gone with it, and Linux retransmits for 15 minutes. Meanwhile the address may already
 * lead to a successor.
 *
 * Time is counted in checks, so that a pause of this process is not blamed on the server.
 */
export class SilentConnections {
  private readonly connections = new Map<pg.PoolClient, Silence>();
  private timer: NodeJS.Timeout | undefined;

  /**
   * @param busy the connections that are in use
   * @param maxSilenceMs longer than any statement may take
   */
  constructor(
    private readonly busy: ReadonlySet<pg.PoolClient>,
    private readonly maxSilenceMs: number,
    private readonly onClosed: (connections: number) => void,
  ) {}

  add(client: pg.PoolClient): void {
    this.connections.set(client, { bytesRead: 0, silentMs: 0, waitingMs: 0 });
    this.timer ??= setInterval(() => this.check(), checkMs).unref();
  }

  delete(client: pg.PoolClient): void {
    this.connections.delete(client);
    if (this.connections.size > 0) return;
    clearInterval(this.timer);
    this.timer = undefined;
  }

  private check(): void {
    let isOverdue = false;
    for (const [client, silence] of this.connections) {
      const { bytesRead } = socketOf(client);
      const isSilent = bytesRead === silence.bytesRead;
      silence.bytesRead = bytesRead;
      silence.silentMs = isSilent ? silence.silentMs + checkMs : 0;
      silence.waitingMs = isSilent && this.busy.has(client) ? silence.waitingMs + checkMs : 0;
      isOverdue ||= silence.waitingMs >= this.maxSilenceMs;
    }
    if (isOverdue) this.closeSilent();
  }

  /** Idle connections lead to the same machine. Each would cost its next user the whole wait again. */
  private closeSilent(): void {
    const lost = [...this.connections].filter(
      ([client, { silentMs }]) => !this.busy.has(client) || silentMs >= this.maxSilenceMs,
    );
    for (const [client] of lost) {
      socketOf(client).destroy();
      this.delete(client);
    }
    this.onClosed(lost.length);
  }
}

export function socketOf(client: pg.ClientBase): Socket {
  return (client as unknown as ClientInternals).connection.stream;
}
