import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { CallError, ProtocolError } from './errors.js';
import { ObjectReader, type StreamLimits } from './object-reader.js';
import type { JavaValue } from './java-values.js';
import { toPlain } from './plain-value.js';
import { ConnectionEnded, SocketInput } from './socket-input.js';
import {
  endpointToBytes,
  greeting,
  messages,
  protocols,
  readEndpoint,
  readResult,
  takeBytes,
  type CallResult,
  type Endpoint,
} from './transport.js';

/** A message as the connection carries it, and its content as text. */
export interface TracedMessage {
  readonly isSent: boolean;
  readonly text: string;
  readonly bytes: Buffer;
}

export interface ConnectionOptions {
  readonly limits: StreamLimits;
  readonly timeoutMs: number;
  readonly onMessage?: ((message: TracedMessage) => void) | undefined;
}

/** One connection to a server. It carries one call at a time. */
export class ClientConnection {
  private readonly input: SocketInput;
  private readonly received: Buffer[] = [];
  private usedAtMs = performance.now();

  private constructor(
    private readonly socket: Socket,
    private readonly options: ConnectionOptions,
  ) {
    this.input = new SocketInput(socket, options.onMessage && ((chunk) => this.received.push(chunk)));
    socket.setNoDelay(true);
  }

  static async open({ host, port }: Endpoint, options: ConnectionOptions): Promise<ClientConnection> {
    const socket = connect({ host, port });
    const connection = new ClientConnection(socket, options);
    try {
      await connection.within(async () => {
        await once(socket, 'connect');
        await connection.greet();
      });
      return connection;
    } catch (error) {
      socket.destroy();
      const reason = error instanceof Error ? error.message : String(error);
      throw new CallError('failure', `Cannot connect to ${host}:${port}: ${reason}`, { cause: error });
    }
  }

  /** Sends a call, and waits for its result. */
  async exchange(text: string, call: Buffer, resultType: string): Promise<CallResult> {
    try {
      return await this.within(async () => {
        this.send(text, call);
        this.input.source.limit(this.options.limits.maxBytes);
        const [message] = await this.input.read(takeBytes(this.input, 1));
        if (message !== messages.result)
          throw new ProtocolError(`The server sent the unknown message ${message}.`);
        const reader = new ObjectReader(this.input.source, this.options.limits);
        const result = await this.input.read(readResult(reader, resultType));
        this.traceReceived(
          () => `${result.isException ? 'exception' : 'result'} ${describeValue(result.value)}`,
        );
        return result;
      });
    } catch (error) {
      this.close();
      if (!(error instanceof ConnectionEnded)) throw error;
      throw new CallError('timeout', `The connection ended before the result arrived.`, { cause: error });
    }
  }

  /** Confirms that the references of a result have arrived, so that the server may release its own. */
  acknowledge(uid: Buffer): void {
    this.send('references received', Buffer.concat([Buffer.of(messages.gcAck), uid]));
  }

  /** Whether the server still reads from this connection, which it may have closed in the meantime. */
  async isOpen(): Promise<boolean> {
    if (this.socket.destroyed) return false;
    if (performance.now() - this.usedAtMs < maxUncheckedMs) return true;
    try {
      return await this.within(async () => {
        this.send('ping', Buffer.of(messages.ping));
        this.input.source.limit(1);
        const [message] = await this.input.read(takeBytes(this.input, 1));
        this.traceReceived(() => 'ping reply');
        return message === messages.pingAck;
      });
    } catch {
      this.close();
      return false;
    }
  }

  close(): void {
    this.socket.destroy();
  }

  private async greet(): Promise<void> {
    this.send('greeting', Buffer.concat([greeting, Buffer.of(protocols.stream)]));
    this.input.source.limit(1_024);
    const [reply] = await this.input.read(takeBytes(this.input, 1));
    if (reply !== protocols.accepted)
      throw new ProtocolError('The server does not speak RMI, or only over TLS.');
    const { host, port } = await this.input.read(readEndpoint(this.input));
    this.traceReceived(() => `accepted, the client is ${host}:${port}`);
    this.send('address of the client', endpointToBytes({ host, port: 0 }));
  }

  private send(text: string, bytes: Buffer): void {
    this.socket.write(bytes);
    this.options.onMessage?.({ isSent: true, text, bytes });
  }

  private traceReceived(text: () => string): void {
    const bytes = Buffer.concat(this.received.splice(0));
    this.options.onMessage?.({ isSent: false, text: text(), bytes });
  }

  /** An idle connection does not keep the process alive. */
  private async within<Result>(action: () => Promise<Result>): Promise<Result> {
    const { timeoutMs } = this.options;
    let isLate = false;
    const timer = setTimeout(() => {
      isLate = true;
      this.socket.destroy();
    }, timeoutMs);
    this.socket.ref();
    try {
      return await action();
    } catch (error) {
      if (!isLate) throw error;
      throw new CallError('timeout', `No result arrived within ${timeoutMs} ms.`, { cause: error });
    } finally {
      clearTimeout(timer);
      this.socket.unref();
      this.usedAtMs = performance.now();
    }
  }
}

const maxUncheckedMs = 100;

export function describeValue(value: JavaValue): string {
  return JSON.stringify(toPlain(value));
}
