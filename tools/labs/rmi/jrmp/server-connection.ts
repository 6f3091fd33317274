import { randomBytes } from 'node:crypto';
import type { Socket } from 'node:net';
import { JavaException, ProtocolError } from './errors.js';
import type { CallContext, ExportedObject, RemoteMethod } from './exported-object.js';
import type { JavaValue } from './java-values.js';
import { exceptionToJava } from './known-classes.js';
import { ObjectReader, type StreamLimits } from './object-reader.js';
import type { ObjectId } from './remote-reference.js';
import type { RmiEvent } from './rmi-events.js';
import { ConnectionEnded, SocketInput } from './socket-input.js';
import { toJava } from './to-java.js';
import {
  endpointToBytes,
  greeting,
  messages,
  protocols,
  readArguments,
  readCallHead,
  readEndpoint,
  results,
  resultToBytes,
  takeBytes,
  uidBytes,
  type CallHead,
} from './transport.js';

interface ConnectionOptions {
  readonly limits: StreamLimits;
  /** Time between two messages. */
  readonly maxIdleMs: number;
  /** Time from the first byte of a message to its last, and for the client to read a result. */
  readonly maxTransferMs: number;
  readonly memory: SharedMemory;
  readonly find: (id: ObjectId) => ExportedObject | undefined;
  readonly onEvent: (event: RmiEvent) => void;
}

/** The unfinished messages of all connections. Each is small, but a thousand of them are not. */
export interface SharedMemory {
  usedBytes: number;
  readonly maxBytes: number;
}

/** Time for a client to read the last result before its connection ends. */
const lingerMs = 1_000;

/** Answers the calls of one connection, one after the other. */
export class ServerConnection {
  private readonly input: SocketInput;
  private readonly caller: string;
  private readonly context: CallContext;
  private timer: NodeJS.Timeout | undefined;
  private usedBytes = 0;

  constructor(
    private readonly socket: Socket,
    private readonly options: ConnectionOptions,
  ) {
    const { remotePort = 0 } = socket;
    const callerHost = withoutPrefix(socket.remoteAddress);
    this.input = new SocketInput(socket, ({ length }) => this.useMemory(length));
    this.caller = `${callerHost}:${remotePort}`;
    this.context = { callerHost, ownHost: withoutPrefix(socket.localAddress) };
    socket.setNoDelay(true);
  }

  async run(): Promise<void> {
    try {
      const hasManyCalls = await this.accept();
      while ((await this.answer()) && hasManyCalls);
    } catch (error) {
      if (!(error instanceof ConnectionEnded)) {
        const reason = error instanceof Error ? error.message : String(error);
        this.options.onEvent({ code: 'rejected', caller: this.caller, reason });
      }
    } finally {
      this.end();
    }
  }

  /** @returns whether the client may send more than one call */
  private async accept(): Promise<boolean> {
    const { remoteAddress: host = '', remotePort: port = 0 } = this.socket;
    this.closeAfter(this.options.maxTransferMs);
    this.input.source.limit(1_024);
    const received = await this.input.read(takeBytes(this.input, greeting.length + 1));
    if (!received.subarray(0, greeting.length).equals(greeting))
      throw new ProtocolError('The connection does not begin with the greeting of RMI.');
    const protocol = received.at(-1);
    if (protocol === protocols.singleCall) return false;
    if (protocol !== protocols.stream) {
      this.socket.write(Buffer.of(protocols.rejected));
      throw new ProtocolError('The client requests an unknown variant of RMI.');
    }
    this.socket.write(Buffer.concat([Buffer.of(protocols.accepted), endpointToBytes({ host, port })]));
    await this.input.read(readEndpoint(this.input));
    return true;
  }

  /** @returns whether the next message can follow */
  private async answer(): Promise<boolean> {
    const { limits, maxIdleMs, maxTransferMs } = this.options;
    this.closeAfter(maxIdleMs);
    this.useMemory(-this.usedBytes);
    this.input.source.limit(limits.maxBytes);
    const [message] = await this.input.read(takeBytes(this.input, 1));
    this.closeAfter(maxTransferMs);
    if (message === messages.ping) return this.send(Buffer.of(messages.pingAck));
    if (message === messages.gcAck) {
      await this.input.read(takeBytes(this.input, uidBytes));
      return true;
    }
    if (message !== messages.call) throw new ProtocolError(`The client sent the unknown message ${message}.`);
    return this.call();
  }

  private async call(): Promise<boolean> {
    const reader = new ObjectReader(this.input.source, this.options.limits);
    const head = await this.input.read(readCallHead(reader));
    const target = this.options.find(head.id);
    const method = target?.find(head);
    let values: JavaValue[];
    try {
      if (target === undefined || method === undefined) throw notFound(head, target);
      values = await this.input.read(readArguments(reader, method.method));
    } catch (error) {
      if (error instanceof ConnectionEnded) throw error;
      // The end of the arguments is unknown, and so is the begin of the next message.
      await this.sendException(asUnmarshalException(error));
      throw error;
    }
    clearTimeout(this.timer);
    return this.execute(target, method, values);
  }

  private async execute(
    { label, isInternal }: ExportedObject,
    { method, run }: RemoteMethod,
    values: readonly JavaValue[],
  ): Promise<boolean> {
    const startedAtMs = performance.now();
    const report = (error?: string): void => {
      if (isInternal) return;
      const durationMs = performance.now() - startedAtMs;
      const event = {
        caller: this.caller,
        object: label,
        method: method.name,
        arguments: values,
        durationMs,
      };
      this.options.onEvent({ code: 'call', ...event, ...(error === undefined ? {} : { error }) });
    };
    let bytes: Buffer;
    try {
      const result = toJava(await run(values, this.context), method.result);
      bytes = resultToBytes(newUid(), results.value, method.result, result);
    } catch (error) {
      report(error instanceof Error ? error.message : String(error));
      return this.sendException(error);
    }
    report();
    return this.send(bytes);
  }

  private sendException(error: unknown): Promise<boolean> {
    return this.send(resultToBytes(newUid(), results.exception, 'L', exceptionToJava(error)));
  }

  /** Waits for a client that does not read. */
  private async send(bytes: Buffer): Promise<boolean> {
    this.closeAfter(this.options.maxTransferMs);
    await new Promise<void>((resolve) => {
      if (this.socket.write(bytes, () => resolve())) resolve();
    });
    return !this.socket.destroyed;
  }

  private useMemory(bytes: number): void {
    const { memory } = this.options;
    this.usedBytes += bytes;
    memory.usedBytes += bytes;
    if (memory.usedBytes > memory.maxBytes)
      throw new ProtocolError('The server receives too many long messages at the same time.');
  }

  private closeAfter(ms: number): void {
    clearTimeout(this.timer);
    this.timer = setTimeout(() => this.socket.destroy(), ms);
    this.timer.unref();
  }

  /** Discards the rest of the input: a connection with unread bytes is reset, and the client loses the result. */
  private end(): void {
    this.useMemory(-this.usedBytes);
    this.closeAfter(lingerMs);
    this.socket.once('close', () => clearTimeout(this.timer));
    this.socket.removeAllListeners('readable');
    this.socket.resume();
    this.socket.end();
  }
}

/** A server for both versions of IP sees an IPv4 address as `::ffff:192.0.2.1`. */
function withoutPrefix(address = ''): string {
  return address.replace(/^::ffff:/, '');
}

function notFound({ operation, hash }: CallHead, target: ExportedObject | undefined): JavaException {
  if (target === undefined)
    return new JavaException('java.rmi.NoSuchObjectException', 'no such object in table');
  const method = operation === -1 ? `the hash ${hash}` : `the number ${operation}`;
  return new JavaException('java.rmi.UnmarshalException', `${target.label} has no method with ${method}.`);
}

function asUnmarshalException(error: unknown): JavaException {
  if (error instanceof JavaException) return error;
  const message = error instanceof Error ? error.message : String(error);
  return new JavaException('java.rmi.UnmarshalException', message);
}

let lastResult = 0;

function newUid(): Buffer {
  lastResult = (lastResult + 1) & 0xffff;
  const uid = Buffer.alloc(uidBytes);
  processId.copy(uid);
  uid.writeBigInt64BE(startedAt, 4);
  uid.writeUInt16BE(lastResult, 12);
  return uid;
}

const processId = randomBytes(4);
const startedAt = BigInt(Date.now());
