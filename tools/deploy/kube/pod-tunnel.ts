import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { connect as connectHttp2, type ClientHttp2Session, type Http2Stream } from 'node:http2';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { Failure } from '#client/failure.js';
import { explainKubectlError } from './kubectl-errors.js';
import type { Kubectl } from './kubectl.js';

const startTimeoutMs = 20_000;
const minRestartPauseMs = 200;
const maxRestartPauseMs = 2_000;
/** Limits for the connections that wait while the tunnel has no pod. A connection beyond either limit is closed. */
const maxWaitingConnections = 1_024;
const maxWaitMs = 30_000;
const terminatedExitCode = 143;
/** Bytes on their way from the pod. HTTP/2 allows 64 KiB by default, too few for a slow API server. */
const windowBytes = 4 * 1024 * 1024;
/** Beyond this limit, HTTP/2 refuses new streams. Hundreds of busy connections exceed the default of 10 MB. */
const maxSessionMegabytes = 128;

export interface TunnelOptions {
  /** The port on 127.0.0.1. By default, the system chooses a free one. */
  readonly localPort?: number;
  /** Reconnects if a ping is unanswered when the next one is due. By default, only the end of kubectl is noticed. */
  readonly pingIntervalMs?: number;
  readonly onLost?: () => void;
  readonly onReconnected?: () => void;
}

/**
 * Runs in the pod. It serves HTTP/2 on its standard input and output, and opens a connection to the given port for each
 * stream. The bytes pass through a loopback connection, for the reason given at `newSocketPair`.
 */
const podSide = `
const http2 = require('node:http2');
const { connect, createServer } = require('node:net');
const { pipeline } = require('node:stream');
const relay = ${relay.toString()};
const server = http2.createServer({ maxSessionMemory: ${maxSessionMegabytes} });
server.on('stream', (stream) => {
  stream.respond();
  relay(connect(Number(process.argv[1]), '127.0.0.1').setNoDelay(), stream);
});
const loopback = createServer({ noDelay: true }, (socket) => {
  loopback.close();
  server.emit('connection', socket);
});
loopback.listen(0, '127.0.0.1', () => {
  const socket = connect({ port: loopback.address().port, host: '127.0.0.1', noDelay: true });
  pipeline(process.stdin, socket, process.stdout, () => process.exit());
});
process.stdin.once('close', () => process.exit());`;

/**
 * Connections to the pods of a Service, as streams of one `kubectl exec`. `kubectl port-forward` ends as soon as a server
 * resets a single connection, which nginx does under load with each new configuration.
 *
 * After the end of its pod, the tunnel leads to another one. It ends with this process, and does not keep it alive.
 */
export class PodTunnel {
  private child: ChildProcess | undefined;
  private isClosed = false;
  private session: ClientHttp2Session | undefined;
  /** The connections that wait for the next pod, with the timers that close them. */
  private readonly waiting = new Map<Socket, NodeJS.Timeout>();

  private constructor(
    private readonly kubectl: Kubectl,
    private readonly service: string,
    private readonly port: number,
    private readonly options: TunnelOptions,
  ) {}

  /** @param port of the containers. @returns the address on this machine. @throws Failure with the message of kubectl */
  static async open(
    kubectl: Kubectl,
    service: string,
    port: number,
    options: TunnelOptions = {},
  ): Promise<string> {
    const tunnel = new PodTunnel(kubectl, service, port, options);
    const close = (): void => tunnel.close();
    process.once('exit', close);
    process.once('SIGTERM', () => {
      close();
      // Without another listener, this one has replaced the end of the process.
      if (process.listenerCount('SIGTERM') === 0) process.exit(terminatedExitCode);
    });
    tunnel.session = await tunnel.start();
    const server = createServer({ noDelay: true }, (socket) => tunnel.pass(socket));
    server.listen(options.localPort ?? 0, '127.0.0.1').unref();
    await once(server, 'listening');
    return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  }

  private close(): void {
    this.isClosed = true;
    this.child?.kill();
  }

  private pass(socket: Socket): void {
    socket.unref().on('error', () => undefined);
    const { session, waiting } = this;
    if (session && !session.destroyed && !session.closed)
      relay(socket, session.request({ ':method': 'POST' }));
    else if (waiting.size >= maxWaitingConnections) socket.destroy();
    else {
      waiting.set(socket, setTimeout(() => socket.destroy(), maxWaitMs).unref());
      socket.once('close', () => this.stopWaiting(socket));
    }
  }

  private stopWaiting(socket: Socket): void {
    clearTimeout(this.waiting.get(socket));
    this.waiting.delete(socket);
  }

  /** Tries again until a pod is ready, and then passes the waiting connections to it. */
  private async restart(): Promise<void> {
    this.session = undefined;
    this.options.onLost?.();
    for (let pauseMs = minRestartPauseMs; !this.session; pauseMs = Math.min(2 * pauseMs, maxRestartPauseMs)) {
      await delay(pauseMs, undefined, { ref: false });
      this.session = await this.start().catch(() => undefined);
    }
    this.options.onReconnected?.();
    for (const socket of Array.from(this.waiting.keys())) {
      this.stopWaiting(socket);
      if (!socket.destroyed) this.pass(socket);
    }
  }

  private async start(): Promise<ClientHttp2Session> {
    const command = ['node', '--eval', podSide, String(this.port)];
    const args = ['exec', '--stdin', `service/${this.service}`, '--', ...command];
    const [ownEnd, kubectlEnd] = await newSocketPair();
    const child = spawn('kubectl', this.kubectl.arguments(args), { stdio: [kubectlEnd, kubectlEnd, 'pipe'] });
    // kubectl has inherited the socket. Close our copy, so that the connection closes when kubectl exits.
    kubectlEnd.destroy();
    this.child = child;
    let errors = '';
    const stderr = child.stderr as Socket;
    stderr.on('data', (text: Buffer) => (errors += text.toString()));
    const session = connectHttp2('http://pod', {
      createConnection: () => ownEnd,
      maxSessionMemory: maxSessionMegabytes,
    });
    session.on('error', () => undefined).setTimeout(startTimeoutMs, () => child.kill());
    session.once('close', () => child.kill());
    const ended = once(child, 'close').then(() => {
      const explain = (text: string): string => explainKubectlError(text, this.kubectl.namespace);
      throw new Failure(
        `Cannot reach the service ${this.service}: ${explain(errors) || explain('the cluster does not respond')}`,
      );
    });
    await Promise.race([new Promise((ready) => session.once('remoteSettings', ready)), ended]);
    session.setTimeout(0);
    session.setLocalWindowSize(windowBytes);
    session.once('close', () => {
      if (!this.isClosed) void this.restart();
    });
    if (this.options.pingIntervalMs !== undefined) watchPings(session, this.options.pingIntervalMs, child);
    for (const handle of [child, stderr, session]) handle.unref();
    return session;
  }
}

/** Ends kubectl if the pod stops responding. kubectl can keep a dead connection for minutes, as after a laptop's sleep. */
function watchPings(session: ClientHttp2Session, intervalMs: number, kubectl: ChildProcess): void {
  let isAnswered = true;
  const timer = setInterval(() => {
    if (!isAnswered || session.destroyed) kubectl.kill();
    else session.ping(() => (isAnswered = true));
    isAnswered = false;
  }, intervalMs).unref();
  session.once('close', () => clearInterval(timer));
}

/**
 * Copies bytes in both directions. When the socket is reset, this function ends the stream and discards its remaining
 * bytes. It does not reset the stream, because an HTTP/2 server closes the whole session after too many stream resets.
 *
 * The source text of this function also runs in the pod, so the function must not use anything else in this file.
 */
function relay(socket: Socket, stream: Http2Stream): void {
  socket.pipe(stream).pipe(socket);
  socket.once('close', () => stream.unpipe(socket).end().resume());
  for (const side of [socket, stream]) side.on('error', () => undefined);
  stream.once('close', () => (stream.readableEnded ? socket.destroySoon() : socket.destroy()));
}

/**
 * Both ends of a new loopback connection. The second end is paused, so that a child process can take it over.
 *
 * Node's HTTP/2 needs a real socket. It wraps any other stream, such as the pipes of a child process, in an adapter
 * that can crash the process with ERR_INTERNAL_ASSERTION.
 */
async function newSocketPair(): Promise<[Socket, Socket]> {
  const server = createServer({ pauseOnConnect: true, noDelay: true }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const first = connect({ port: (server.address() as AddressInfo).port, host: '127.0.0.1', noDelay: true });
  const accepted = new Promise<Socket>((resolve) => server.once('connection', resolve));
  const [second] = await Promise.all([accepted, once(first, 'connect')]);
  server.close();
  return [first, second];
}
