import { setTimeout as delay } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { findFreePorts } from '#launcher/system/ports.js';
import { waitUntil } from '../../system/e2e/wait-until.js';
import { EngineProcess } from '../../system/integration/engine-process.js';

const masterName = 'shop';
/** A Sentinel that got no CPU time for 2 s waits for 30 s. */
const deadlineMs = 120_000;
const pollMs = 200;

export interface RedisServer {
  readonly process: EngineProcess;
  readonly port: number;
}

/** A primary of Redis with two replicas, and three Sentinels. */
export class SentinelRedis {
  servers: readonly RedisServer[] = [];
  sentinels: readonly RedisServer[] = [];

  constructor(private readonly folder: string) {}

  async start(): Promise<void> {
    const ports = await findFreePorts(6);
    const named = (program: string, name: string) => (port: number, index: number) => ({
      process: new EngineProcess(program, this.folder, `${name}-${index + 1}`),
      port,
    });
    this.servers = ports.slice(0, 3).map(named('redis-server', 'redis'));
    this.sentinels = ports.slice(3).map(named('redis-sentinel', 'sentinel'));
    const [primaryPort = 0] = ports;
    for (const server of this.servers) this.startServer(server, primaryPort);
    // A Sentinel asks a primary for its replicas at once, and then only every 10 s.
    await this.waitForReplicas(primaryPort);
    for (const { process, port } of this.sentinels) {
      const lines = [
        'bind 127.0.0.1',
        `port ${port}`,
        `sentinel monitor ${masterName} 127.0.0.1 ${primaryPort} 2`,
        `sentinel down-after-milliseconds ${masterName} 2000`,
        `sentinel failover-timeout ${masterName} 5000`,
      ];
      process.start([process.write('sentinel.conf', `${lines.join('\n')}\n`)]);
    }
    await this.settle();
  }

  startServer({ process, port }: RedisServer, primaryPort: number): void {
    const role = port === primaryPort ? [] : ['--replicaof', '127.0.0.1', String(primaryPort)];
    const options = [
      '--bind',
      '127.0.0.1',
      '--port',
      String(port),
      '--save',
      '',
      '--repl-diskless-sync-delay',
      '0',
    ];
    process.start([...options, ...role]);
  }

  /** @param former a server that does not count */
  findPrimary(former?: RedisServer): Promise<RedisServer> {
    return waitUntil('a primary of Redis', deadlineMs, async () => {
      const address = await ask(this.sentinels[0], 'SENTINEL', 'get-master-addr-by-name', masterName);
      return (
        this.servers.find((one) => one !== former && address.endsWith(`,${one.port}`)) ??
        delay(pollMs, undefined)
      );
    });
  }

  /** Waits until the Sentinels know each other and both replicas. @returns the primary */
  async settle(): Promise<RedisServer> {
    await waitUntil('three Sentinels that know all servers', deadlineMs, async () => {
      const infos = await Promise.all(this.sentinels.map((sentinel) => ask(sentinel, 'INFO', 'sentinel')));
      return infos.every((info) => /status=ok.*slaves=2,sentinels=3/.test(info)) || delay(pollMs, undefined);
    });
    const primary = await this.findPrimary();
    await this.waitForReplicas(primary.port);
    return primary;
  }

  /** With `isCut`, the replicas cannot log in to their primary, and so miss its writes. */
  async cutReplicas(primary: RedisServer, isCut: boolean): Promise<void> {
    const login = isCut
      ? ['masteruser', 'unknown', 'masterauth', 'wrong']
      : ['masteruser', '', 'masterauth', ''];
    for (const server of this.servers) await ask(server, 'CONFIG', 'SET', ...login);
    if (isCut) await ask(primary, 'CLIENT', 'KILL', 'TYPE', 'replica');
  }

  stop(): void {
    for (const { process } of [...this.sentinels, ...this.servers]) process.kill();
  }

  private async waitForReplicas(port: number): Promise<void> {
    await waitUntil('two replicas of Redis', deadlineMs, async () => {
      const info = await ask({ port }, 'INFO', 'replication');
      return info.match(/state=online/g)?.length === 2 || delay(pollMs, undefined);
    });
  }
}

/** The response to one command, as text; empty without one. */
export async function ask(
  server: Pick<RedisServer, 'port'> | undefined,
  command: string,
  ...args: string[]
): Promise<string> {
  if (server === undefined) return '';
  const redis = new Redis(server.port, '127.0.0.1', { retryStrategy: () => null, enableReadyCheck: false });
  redis.on('error', () => undefined);
  try {
    return String(((await redis.call(command, ...args)) as string | string[] | null) ?? '');
  } catch {
    return '';
  } finally {
    redis.disconnect();
  }
}
