import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { connect, type ClientHttp2Session } from 'node:http2';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { Duplex, pipeline } from 'node:stream';
import { setTimeout as delay } from 'node:timers/promises';
import { Failure } from '#client/failure.js';
import type { Kubectl } from './kubectl.js';

const startTimeoutMs = 20_000;
const restartPauseMs = 200;
const terminatedExitCode = 143;
/** Bytes on their way from the pod. HTTP/2 allows 64 KiB by default, too few for a slow API server. */
const windowBytes = 4 * 1024 * 1024;

/** Runs in the pod, and opens a connection for each stream. Takes the port. */
const podSide = `
const { createServer } = require('node:http2');
const { connect } = require('node:net');
const { Duplex, pipeline } = require('node:stream');
const server = createServer();
server.on('stream', (stream) => {
  stream.respond();
  pipeline(stream, connect(Number(process.argv[1]), '127.0.0.1'), stream, () => undefined);
});
server.emit('connection', Duplex.from({ readable: process.stdin, writable: process.stdout }));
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
  private session: Promise<ClientHttp2Session>;

  private constructor(
    private readonly kubectl: Kubectl,
    private readonly service: string,
    private readonly port: number,
  ) {
    this.session = this.start();
  }

  /** @param port of the containers. @returns the address on this machine. @throws Failure with the message of kubectl */
  static async open(kubectl: Kubectl, service: string, port: number): Promise<string> {
    const tunnel = new PodTunnel(kubectl, service, port);
    const close = (): void => tunnel.close();
    process.once('exit', close);
    process.once('SIGTERM', () => {
      close();
      // Without another listener, this one has replaced the end of the process.
      if (process.listenerCount('SIGTERM') === 0) process.exit(terminatedExitCode);
    });
    await tunnel.session;
    const server = createServer((socket) => void tunnel.pass(socket));
    server.listen(0, '127.0.0.1').unref();
    await once(server, 'listening');
    return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  }

  private close(): void {
    this.isClosed = true;
    this.child?.kill();
  }

  private async pass(socket: Socket): Promise<void> {
    socket.unref().on('error', () => undefined);
    let session = await this.session;
    while (session.destroyed) {
      await delay(restartPauseMs, undefined, { ref: false });
      session = await this.session;
    }
    pipeline(socket, session.request({ ':method': 'POST' }), socket, () => undefined);
  }

  /** Tries again until a pod is ready. */
  private async restart(): Promise<ClientHttp2Session> {
    for (;;) {
      await delay(restartPauseMs, undefined, { ref: false });
      const session = await this.start().catch(() => undefined);
      if (session !== undefined) return session;
    }
  }

  private async start(): Promise<ClientHttp2Session> {
    const command = ['node', '--eval', podSide, String(this.port)];
    const args = ['exec', '--stdin', `service/${this.service}`, '--', ...command];
    const child = spawn('kubectl', this.kubectl.arguments(args), { stdio: 'pipe' });
    this.child = child;
    let errors = '';
    child.stderr.on('data', (text: Buffer) => (errors += text.toString()));
    const duplex = Duplex.from({ readable: child.stdout, writable: child.stdin });
    const session = connect('http://pod', { createConnection: () => duplex });
    session.on('error', () => undefined).setTimeout(startTimeoutMs, () => child.kill());
    const ended = once(child, 'close').then(() => {
      throw new Failure(
        `Cannot reach the service ${this.service}: ${errors.trim() || 'the cluster does not respond'}`,
      );
    });
    await Promise.race([once(session, 'remoteSettings'), ended]);
    session.setTimeout(0);
    session.setLocalWindowSize(windowBytes);
    session.once('close', () => {
      if (!this.isClosed) this.session = this.restart();
    });
    child.unref();
    for (const stream of [child.stdin, child.stdout, child.stderr]) (stream as Socket).unref();
    return session;
  }
}
