import { connect, createServer, type Server, type Socket } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { ProxiedConnection, type NetworkFault } from './proxied-connection.js';

/**
 * State of a proxy. `cut`: connections stay open and hold all bytes, like an unplugged cable; the bytes
 * continue once the proxy is open. New connections get no response. `refused`: existing connections are
 * reset, and new ones are refused.
 */
export const proxyStates = ['open', 'cut', 'refused'] as const;
export type ProxyState = (typeof proxyStates)[number];

export interface TcpProxyOptions {
  /** For example `clients->postgres-1`. */
  readonly name: string;
  readonly listenPort: number;
  readonly targetPort: number;
  /** Refuses connections while the server does. Otherwise a caller could not tell that its request was never sent. */
  readonly mirrorsRefusal?: boolean | undefined;
}

export interface TcpProxyStatus {
  readonly name: string;
  readonly state: ProxyState;
  /** Time until it opens; null while it is open. */
  readonly leftMs: number | null;
}

const host = '127.0.0.1';
const probeEveryMs = 50;

/** A TCP proxy that can disturb the network between two processes for a limited time. */
export class TcpProxy {
  private state: ProxyState = 'open';
  private readonly connections = new Set<ProxiedConnection>();
  private faults: readonly NetworkFault[] = [];
  private isProbing = false;
  private isServerDown = false;
  private server: Server | undefined;
  private endsAtMs = 0;
  private timer: NodeJS.Timeout | undefined;

  constructor(private readonly options: TcpProxyOptions) {}

  get name(): string {
    return this.options.name;
  }

  listen(): Promise<void> {
    const server = createServer({ allowHalfOpen: true, noDelay: true }, (socket) => this.accept(socket));
    this.server = server;
    return new Promise((resolve, reject) => {
      server.once('error', reject);
      server.listen({ host, port: this.options.listenPort }, () => {
        server.removeListener('error', reject);
        resolve();
      });
    });
  }

  /** Sets the state. The proxy opens by itself after `ttlMs`. */
  async set(state: ProxyState, ttlMs: number): Promise<void> {
    clearTimeout(this.timer);
    await this.become(state);
    if (state === 'open') return;
    this.endsAtMs = performance.now() + ttlMs;
    this.timer = setTimeout(() => void this.become('open'), ttlMs);
  }

  /** Resets all connections, and accepts no new ones. */
  async close(): Promise<void> {
    clearTimeout(this.timer);
    await this.become('refused');
  }

  /** Applies those of the faults that belong to a process at one end of a connection. */
  disturb(faults: readonly NetworkFault[]): void {
    this.faults = faults;
    for (const connection of this.connections) connection.disturb(this.state === 'cut', faults);
  }

  status(): TcpProxyStatus {
    const leftMs = this.state === 'open' ? null : Math.max(0, Math.round(this.endsAtMs - performance.now()));
    return { name: this.name, state: this.state, leftMs };
  }

  private async become(state: ProxyState): Promise<void> {
    this.state = state;
    if (state === 'refused') for (const connection of this.connections) connection.reset();
    else this.disturb(this.faults);
    await this.listenOrRefuse();
  }

  private async listenOrRefuse(): Promise<void> {
    if (this.state === 'refused' || this.isServerDown) {
      this.server?.close();
      this.server = undefined;
    } else if (this.server === undefined) await this.listen();
  }

  private accept(socket: Socket): void {
    const { name, targetPort } = this.options;
    const [client = '', server = ''] = name.split('->');
    const connection = new ProxiedConnection(socket, {
      client,
      server,
      targetPort,
      onServerLeft: () => void this.mirrorRefusal(),
      onGone: () => this.connections.delete(connection),
    });
    this.connections.add(connection);
    connection.disturb(this.state === 'cut', this.faults);
  }

  private async mirrorRefusal(): Promise<void> {
    if (this.options.mirrorsRefusal !== true || this.isProbing) return;
    this.isProbing = true;
    do {
      this.isServerDown = !(await accepts(this.options.targetPort));
      await this.listenOrRefuse();
      if (this.isServerDown) await delay(probeEveryMs, undefined, { ref: false });
    } while (this.isServerDown);
    this.isProbing = false;
  }
}

function accepts(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host, port }, () => {
      socket.destroy();
      resolve(true);
    });
    socket.once('error', () => resolve(false));
  });
}
