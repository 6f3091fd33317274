import { Socket } from 'node:net';
import { DelayLine } from './delay-line.js';
import { separates, unnamedReplica, type Separation } from './separation.js';

/** A fault of the network of one process, or of a group. */
export interface NetworkFault extends Separation {
  /**
   * The latency that is added to each round trip. Without `from`, everything that the process sends is delayed by this
   * time. With `from`, only the links to the listed processes are delayed, by half of this time in each direction. If
   * undefined, the fault blocks the traffic in both directions instead of delaying it.
   */
  readonly delayMs: number | undefined;
  /** Whether it has held a connection, or delayed data. */
  hasActed: boolean;
}

interface ConnectionOptions {
  /** Names of the processes at both ends. */
  readonly client: string;
  readonly server: string;
  readonly targetPort: number;
  /** The server has refused or ended the connection. */
  readonly onServerLeft: () => void;
  readonly onGone: () => void;
}

/** A replica names itself in the start-up packet of PostgreSQL, which may follow requests for encryption. */
const replicaName = /\0application_name\0([\w-]+)\0/;
const maxChunksBeforeName = 3;

/** One connection through a proxy. It connects to the server once it is not held. */
export class ProxiedConnection {
  private readonly far = new Socket({ allowHalfOpen: true });
  private readonly toServer: DelayLine;
  private readonly toClient: DelayLine;
  private client: string;
  private chunksToSearch: number;
  private isCut = false;
  private faults: readonly NetworkFault[] = [];
  private hasConnected = false;

  constructor(
    private readonly near: Socket,
    private readonly options: ConnectionOptions,
  ) {
    const { far } = this;
    this.client = options.client;
    this.chunksToSearch = options.client === unnamedReplica ? maxChunksBeforeName : 0;
    this.toServer = new DelayLine(near, far);
    this.toClient = new DelayLine(far, near);
    near.on('data', (chunk: Buffer) => {
      if (this.chunksToSearch > 0) this.identifyReplica(chunk);
      this.send(this.toServer, this.client, chunk);
    });
    far.on('data', (chunk: Buffer) => this.send(this.toClient, options.server, chunk));
    near.on('error', () => undefined);
    far.on('error', options.onServerLeft);
    far.once('end', () => {
      if (!near.readableEnded) options.onServerLeft();
    });
    // The other end notices a close only after the data before it, and not during a cut.
    near.once('close', () => this.toServer.enqueue(() => this.close(far)));
    far.once('close', () => this.toClient.enqueue(() => this.close(near)));
  }

  /** @param isCut whether the whole proxy is cut */
  disturb(isCut: boolean, faults: readonly NetworkFault[]): void {
    this.isCut = isCut;
    this.faults = faults;
    const { server, targetPort } = this.options;
    const cuts = faults.filter(
      (fault) => fault.delayMs === undefined && separates(fault, this.client, server),
    );
    for (const cut of cuts) cut.hasActed = true;
    const isHeld = isCut || cuts.length > 0;
    if (!isHeld && !this.hasConnected) {
      this.hasConnected = true;
      this.far.connect({ host: '127.0.0.1', port: targetPort }).setNoDelay();
    }
    this.toServer.hold(isHeld);
    this.toClient.hold(isHeld);
  }

  /** Ends both sides at once. Held data is lost. */
  reset(): void {
    this.near.resetAndDestroy();
    if (this.hasConnected) this.far.resetAndDestroy();
    this.options.onGone();
  }

  private send(line: DelayLine, sender: string, chunk: Buffer): void {
    line.delayMs = 0;
    for (const fault of this.faults) {
      if (fault.delayMs === undefined) continue;
      const isOfLink = fault.from !== undefined;
      if (isOfLink ? !separates(fault, this.client, this.options.server) : fault.process !== sender) continue;
      line.delayMs += isOfLink ? fault.delayMs / 2 : fault.delayMs;
      fault.hasActed = true;
    }
    line.send(chunk);
  }

  private identifyReplica(chunk: Buffer): void {
    const [, name] = replicaName.exec(chunk.toString('latin1')) ?? [];
    this.chunksToSearch = name === undefined ? this.chunksToSearch - 1 : 0;
    if (name === undefined) return;
    this.client = name;
    this.disturb(this.isCut, this.faults);
  }

  private close(other: Socket): void {
    other.destroySoon();
    this.options.onGone();
  }
}
