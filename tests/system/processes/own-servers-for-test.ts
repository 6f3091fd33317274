import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer, type IncomingHttpHeaders, type Server, type ServerResponse } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { repositoryRoot } from '#launcher/repository.js';

/** A user's server, which only sleeps. Its fields can change while it runs. */
export class OwnServer {
  /** A number, or a function of the request. */
  status: number | ((url: string, headers: IncomingHttpHeaders) => number) = 200;
  workers = 4;
  /** With more waiting requests, the server closes the connection of a new request. */
  maxWaiting = Infinity;
  /** Returns the time for which all responses are still held back, as in a garbage collection. */
  stallMs = () => 0;
  headers = {};
  url = '';
  readonly requests: {
    atMs: number;
    method: string;
    url: string;
    headers: IncomingHttpHeaders;
    body: string;
  }[] = [];
  private busy = 0;
  private readonly waiting: ServerResponse[] = [];
  private readonly server: Server;

  /** @param workMs varies by half, unless it is a function of the path */
  constructor(
    public workMs: number | ((url: string) => number),
    private readonly tls?: { key: string; cert: string },
  ) {
    this.server = tls === undefined ? createServer() : createTlsServer(tls);
    this.server.on('request', (request, response) => {
      const { method, url, headers } = request;
      const seen = { atMs: performance.now(), method, url, headers, body: '' };
      if (this.requests.length < 5_000) this.requests.push(seen);
      request.setEncoding('utf8').on('data', (text) => (seen.body += text));
      if (this.waiting.length >= this.maxWaiting) return void request.socket.destroy();
      this.waiting.push(response);
      this.work();
    });
  }

  async listen(): Promise<string> {
    if (this.url === '') await once(this.server.listen(0, '127.0.0.1', 4_096), 'listening');
    return (this.url ||= `${this.tls ? 'https' : 'http'}://127.0.0.1:${(this.server.address() as AddressInfo).port}`);
  }

  close(): void {
    this.server.close();
    this.server.closeAllConnections();
  }

  private work(): void {
    const response = this.busy < this.workers ? this.waiting.shift() : undefined;
    if (response === undefined) return;
    this.busy += 1;
    const { workMs, status } = this;
    const { url, headers } = response.req;
    const respond = () => {
      if (this.stallMs() > 0) return void setTimeout(respond, this.stallMs());
      response.writeHead(typeof status === 'number' ? status : status(url, headers), this.headers).end('ok');
      this.busy -= 1;
      this.work();
    };
    setTimeout(respond, typeof workMs === 'number' ? workMs * (0.5 + Math.random()) : workMs(url));
  }
}

/** Runs `balance compare --json` on the servers, and closes them. `onProgress` gets the progress so far, and the pid. */
export async function compare(
  servers: Pick<OwnServer, 'listen' | 'close'>[],
  options: string[] = [],
  onProgress = (_text: string, _pid: number) => {},
) {
  const backends = await Promise.all(servers.map(async (server) => ['--backend', await server.listen()]));
  const command = spawn(process.execPath, [
    join(repositoryRoot, 'bootstrap/tristate.mjs'),
    'balance',
    'compare',
    '--json',
    ...backends.flat(),
    ...options,
  ]);
  let [stdout, stderr] = ['', ''];
  command.stdout.on('data', (text) => (stdout += text));
  command.stderr.on('data', (text) => onProgress((stderr += text), command.pid!));
  const [exitCode] = await once(command, 'close');
  for (const server of servers) server.close();
  return { exitCode, stdout, stderr, result: stdout === '' ? undefined : JSON.parse(stdout) };
}
