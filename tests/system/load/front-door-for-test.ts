import { spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, request, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { findServer } from '#launcher/system/find-server.js';
import { errorLogArguments, hasKeepAliveMinimum, inheritedMaxOpenFiles } from '#launcher/servers/nginx.js';
import { findFreePorts } from '#launcher/system/ports.js';
import { listProcesses } from '#launcher/system/process-table.js';
import type { OverloadConfig } from '#service-kit/config/admission-config.js';
import { closingFile } from '#nginx/closing.js';
import { renderFrontDoor } from '#nginx/front-door.js';
import { PressureFiles } from '#nginx/pressure-files.js';
import type { UpstreamServer } from '#nginx/upstream.js';
import type { FrontDoorStrategy } from '#protocols/balancing/strategy.js';

const patienceMs = 20_000;
const timesSeen = 12;

/** Tells nginx's workers from the processes that manage its cache. */
function titleOf(pid: number): string {
  return spawnSync('ps', ['-o', 'command=', '-p', `${pid}`], { encoding: 'utf8' }).stdout;
}

interface Asked {
  readonly path?: string;
  /** Makes the request a POST. */
  readonly body?: string;
  /** The client's address on the loopback network. */
  readonly from?: string;
  readonly authorization?: string;
  readonly forwardedFor?: string;
}

/** Real nginx with the configuration of the shop, in front of instances that return their name. */
export class FrontDoorForTest {
  /** Latency of the instances. */
  readonly tookMs = new Map<string, number>();
  /** Number of requests from nginx to the instances. */
  asked = 0;
  private gate: Promise<void> = Promise.resolve();
  /** A broken instance closes the connection without a response. */
  areBroken = false;
  /** Returns true for a request that the instance accepts and never answers. */
  ignores: (address: string, request: IncomingMessage) => boolean = () => false;
  /** Spaces at the end of each response. */
  paddingBytes = 0;
  /** The text of nginx's log. */
  log = '';
  /** For the next configuration. */
  trustedProxies: readonly string[] = [];

  private constructor(
    readonly port: number,
    private readonly folder: string,
    private readonly copies: readonly { readonly address: string; readonly server: Server }[],
    private readonly limits: OverloadConfig | undefined,
    private nginx: ChildProcess | undefined,
  ) {}

  static async start(count: number, limits?: OverloadConfig): Promise<FrontDoorForTest> {
    const [port = 0, ...ports] = await findFreePorts(count + 1);
    const folder = mkdtempSync(join(tmpdir(), 'front-door-'));
    // If root starts nginx, its workers run as another user and need access to the folder.
    chmodSync(folder, 0o755);
    const copies = ports.map((one) => ({ address: `127.0.0.1:${one}`, server: createServer() }));
    const door = new FrontDoorForTest(port, folder, copies, limits, undefined);
    await Promise.all(
      copies.map(async ({ address, server }, index) => {
        server.on('request', (incoming, response) => {
          door.asked += 1;
          if (door.areBroken) incoming.socket.destroy();
          else if (!door.ignores(address, incoming)) void door.answerWith(response, address);
        });
        server.listen(ports[index], '127.0.0.1');
        await once(server, 'listening');
      }),
    );
    door.write('round-robin', door.servers());
    const command = findServer('nginx');
    const args = [...errorLogArguments(findServer('nginx')), '-p', `${folder}/`, '-c', 'nginx.conf'];
    door.nginx = spawn(command, args, { stdio: ['ignore', 'ignore', 'pipe'] });
    door.nginx.stderr?.on('data', (chunk) => (door.log += String(chunk)));
    await door.until(() => door.strategy().then((strategy) => strategy === 'round-robin'));
    return door;
  }

  /** All instances with full weight by default. */
  servers(changes: Readonly<Record<number, Partial<UpstreamServer>>> = {}): UpstreamServer[] {
    return this.copies.map(({ address }, index) => ({ address, weight: 100, ...changes[index] }));
  }

  /** Reloads nginx with another configuration, and resolves when it is in use. */
  async use(strategy: FrontDoorStrategy, servers = this.servers()): Promise<void> {
    this.write(strategy, servers);
    this.nginx?.kill('SIGHUP');
    // The old worker stops a tenth of a second after the start of the new one. Until then, either may
    // respond.
    let seen = 0;
    await this.until(async () => (seen = (await this.strategy()) === strategy ? seen + 1 : 0) >= timesSeen);
  }

  /** As before a planned reload, each response closes its connection from now on. */
  beginClosing(): void {
    writeFileSync(join(this.folder, closingFile), '');
  }

  /** Delays all responses of the instances until the returned function is called. */
  hold(): () => void {
    let open = (): void => {};
    this.gate = new Promise((resolve) => (open = resolve));
    return () => open();
  }

  /** From now on, the instance refuses connections. */
  kill(index: number): void {
    this.copies[index]?.server.close().closeAllConnections();
  }

  /** Sets the services with overloaded instances. */
  press(services: readonly string[]): void {
    new PressureFiles(this.folder).update(services);
  }

  /** The process ids of nginx's workers. */
  workers(): number[] {
    return listProcesses()
      .filter(({ parentPid }) => parentPid === this.nginx?.pid)
      .filter(({ pid }) => !titleOf(pid).includes('cache'))
      .map(({ pid }) => pid);
  }

  get(path: string, headers: Readonly<Record<string, string>> = {}): Promise<Response> {
    return fetch(`http://127.0.0.1:${this.port}${path}`, { headers: { connection: 'close', ...headers } });
  }

  /** Address of the responding instance, on a new connection. */
  async ask({
    path = '/api/products',
    from = '127.0.0.1',
    authorization,
    forwardedFor,
    body: sent,
  }: Asked = {}): Promise<string> {
    const call = request({
      ...{ host: '127.0.0.1', port: this.port, path, localAddress: from, agent: false },
      method: sent === undefined ? 'GET' : 'POST',
      headers: {
        connection: 'close',
        ...(authorization !== undefined && { authorization }),
        ...(forwardedFor !== undefined && { 'x-forwarded-for': forwardedFor }),
      },
    });
    const answered = once(call, 'response') as Promise<[IncomingMessage]>;
    call.end(sent);
    const [response] = await answered;
    let body = '';
    for await (const chunk of response) body += String(chunk);
    return response.statusCode === 200 ? body : `${response.statusCode}`;
  }

  /** Distribution of `count` requests over the instances, with `atOnce` of them in flight. */
  async spread(count: number, asked: (index: number) => Asked = () => ({}), atOnce = 1): Promise<number[]> {
    const counts = new Map<string, number>();
    let next = 0;
    const client = async (): Promise<void> => {
      while (next < count) {
        const who = await this.ask(asked(next++));
        counts.set(who, (counts.get(who) ?? 0) + 1);
      }
    };
    await Promise.all(Array.from({ length: atOnce }, client));
    return this.copies.map(({ address }) => counts.get(address) ?? 0);
  }

  async until(holds: () => boolean | Promise<boolean>): Promise<void> {
    const endsAtMs = Date.now() + patienceMs;
    while (!(await holds())) {
      if (Date.now() > endsAtMs) throw new Error('What was waited for did not come');
      await delay(20);
    }
  }

  async close(): Promise<void> {
    const { nginx } = this;
    if (nginx !== undefined && nginx.exitCode === null) {
      const ended = once(nginx, 'exit');
      nginx.kill('SIGTERM');
      await ended;
    }
    for (const { server } of this.copies) {
      server.closeAllConnections();
      server.close();
    }
    rmSync(this.folder, { recursive: true, force: true });
  }

  private async answerWith(response: ServerResponse, address: string): Promise<void> {
    await this.gate;
    setTimeout(() => response.end(address + ' '.repeat(this.paddingBytes)), this.tookMs.get(address) ?? 0);
  }

  private async strategy(): Promise<string | null> {
    const headers = { connection: 'close' };
    const response = await fetch(`http://127.0.0.1:${this.port}/healthz`, { headers }).catch(() => undefined);
    return response?.headers.get('x-balancing') ?? null;
  }

  private write(strategy: FrontDoorStrategy, servers: readonly UpstreamServer[]): void {
    const text = renderFrontDoor({
      listen: `127.0.0.1:${this.port}`,
      workers: 1,
      revision: 1,
      hasKeepAliveMinimum: hasKeepAliveMinimum(findServer('nginx')),
      maxOpenFiles: inheritedMaxOpenFiles(),
      upstreamKeepAlive: 16,
      trustedProxies: this.trustedProxies,
      orderDeadlineMs: 2_000,
      strategy,
      upstreams: new Map([
        ['account', servers],
        ['inventory', servers],
        ['order', servers],
        // Only a control plane reports overloaded instances. These tests do not need it.
        ...(this.limits === undefined ? [] : ([['control-plane', servers]] as const)),
      ]),
      ...(this.limits !== undefined && { limits: this.limits }),
    });
    writeFileSync(join(this.folder, 'nginx.conf'), text);
  }
}
