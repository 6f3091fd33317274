import { connect, type Socket } from 'node:net';
import { connect as connectTls, type ConnectionOptions } from 'node:tls';
import type { ResponseHead, ResponseReader } from './response-reader.js';
import type { LossKind, TimedRequest } from './timed-request.js';

export interface ConnectionEvents<Request = TimedRequest> {
  onOpen(connection: LoadConnection<Request>): void;
  /** The response is complete. The connection is free again, unless the response closes it. */
  onAnswer(connection: LoadConnection<Request>, request: Request, head: ResponseHead): void;
  /** Called once, at the end, with the request in flight. `untouched`: no byte of a response arrived. */
  onEnd(connection: LoadConnection<Request>, end: ConnectionEnd<Request>): void;
}

export interface ConnectionEnd<Request = TimedRequest> {
  readonly request: Request | undefined;
  readonly kind: LossKind;
  /** The server closed the idle connection before or while the request arrived. */
  readonly isStale: boolean;
}

interface Endpoint {
  readonly host: string;
  readonly port: number;
  readonly localAddress?: string;
  readonly tls?: ConnectionOptions | undefined;
}

/** Shared read buffer: each connection processes its data before the next one reads. */
const sharedBuffer = Buffer.allocUnsafe(256 * 1024);

/** Keep-alive connection of one client, with one request at a time. */
export class LoadConnection<Request = TimedRequest> {
  request: Request | undefined;
  isOpen = false;
  private readonly socket: Socket;
  private answers = 0;
  private kind: LossKind | undefined;

  constructor(
    { tls, ...endpoint }: Endpoint,
    /** Local address of the connection. */
    readonly client: number,
    private readonly events: ConnectionEvents<Request>,
    private readonly reader: ResponseReader,
  ) {
    const onread = {
      buffer: sharedBuffer,
      callback: (length: number, buffer: Uint8Array): boolean => {
        this.receive(Buffer.from(buffer.buffer, buffer.byteOffset, length));
        return true;
      },
    };
    const options = { ...endpoint, noDelay: true, onread };
    this.socket = tls === undefined ? connect(options) : connectTls({ ...options, ...tls }).setNoDelay();
    this.socket.on(tls === undefined ? 'connect' : 'secureConnect', () => {
      this.isOpen = true;
      events.onOpen(this);
    });
    // 'close' follows every error with the same information.
    this.socket.on('error', () => undefined);
    this.socket.on('end', () => this.answer(this.reader.end()));
    this.socket.on('close', () => this.end());
  }

  send(request: Request, bytes: string): void {
    this.request = request;
    this.reader.expectsNoBody = bytes.startsWith('HEAD ');
    this.socket.write(bytes, 'latin1');
  }

  /** Closes the connection. A request in flight gets this error. */
  close(kind: LossKind = 'lost'): void {
    this.kind ??= kind;
    this.socket.destroy();
  }

  private receive(chunk: Buffer): void {
    if (this.request === undefined) {
      // Some servers send a 408 before they close an idle connection. It is no error of the next request.
      this.socket.destroy();
      return;
    }
    let head: ResponseHead | undefined;
    try {
      head = this.reader.push(chunk);
    } catch {
      this.close('unreadable');
      return;
    }
    this.answer(head);
  }

  private answer(head: ResponseHead | undefined): void {
    const { request } = this;
    if (head === undefined || request === undefined) return;
    this.answers += 1;
    this.request = undefined;
    if (head.closes) this.socket.destroy();
    this.events.onAnswer(this, request, head);
  }

  private end(): void {
    const { request } = this;
    this.request = undefined;
    const isStale = this.kind === undefined && this.answers > 0 && !this.reader.hasBegun;
    const kind = this.kind ?? (this.isOpen ? 'lost' : 'connect');
    this.isOpen = false;
    this.events.onEnd(this, { request, kind, isStale });
  }
}
