import { randomBytes } from 'node:crypto';
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { stringify } from 'yaml';
import { newProgress } from '#bootstrap/progress.mjs';
import { engineParts, ensureSystemParts } from '#bootstrap/system-parts.mjs';
import { Failure } from '#client/failure.js';
import { StoreServers } from '../../bench/store/store-servers.js';
import { PatroniCluster } from './patroni-cluster.js';
import { SentinelRedis } from './sentinel-redis.js';

const roles = ['account', 'inventory', 'orders', 'coordinator'];

/** etcd, Patroni with HAProxy, and Redis with Sentinel on this machine, set up as docs/standard-engines.md says. */
export class StandardEngines {
  /** Has the log of each program. */
  readonly folder = mkdtempSync(path.join(tmpdir(), 'tristate-engines-'));
  readonly etcd = new StoreServers('etcd');
  readonly patroni = new PatroniCluster(this.folder);
  readonly redis = new SentinelRedis(this.folder);
  private readonly addressesFile = path.join(this.folder, 'addresses.yaml');

  /** The options of `tristate up` for a shop on these engines. */
  get upOptions(): string[] {
    return [
      '--external',
      '--values',
      'charts/tristate/ci/standard-engines-values.yaml',
      '--values',
      this.addressesFile,
    ];
  }

  /** The environment of that command. */
  get upVariables(): Record<string, string> {
    return { TRISTATE_DATABASE_PASSWORD_FILE: path.join(this.folder, '{database}.password') };
  }

  async start(): Promise<void> {
    await ensureSystemParts(newProgress({ stream: process.stderr }), engineParts).catch((error: Error) => {
      throw new Failure(error.message);
    });
    chmodSync(this.folder, 0o755);
    await this.etcd.start();
    await this.redis.start();
    await this.patroni.start(this.etcd.urls);
    const leader = await this.patroni.findLeader();
    for (const role of roles) {
      const password = randomBytes(16).toString('hex');
      writeFileSync(path.join(this.folder, `${role}.password`), password, { mode: 0o600 });
      await leader.query(`CREATE ROLE ${role} LOGIN PASSWORD '${password}'`);
      await leader.query(`CREATE DATABASE ${role} OWNER ${role}`);
    }
    const host = '127.0.0.1';
    const { primaryPort: port, replicasPort: readPort } = this.patroni;
    const addresses = {
      postgres: { external: { host, port, readHost: host, readPort } },
      redis: { sentinels: this.redis.sentinels.map((sentinel) => `${host}:${sentinel.port}`) },
      store: { external: this.etcd.urls.join(',') },
    };
    writeFileSync(this.addressesFile, stringify(addresses));
  }

  async stop({ keepsLogs = false } = {}): Promise<void> {
    this.redis.stop();
    await this.patroni.stop();
    this.etcd.stop();
    const folders = keepsLogs ? this.patroni.members.map(({ agent }) => agent.folder) : [this.folder];
    for (const folder of folders) rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
  }
}

/** Runs `work`, and then `stop`, which Ctrl-C and SIGTERM also cause. */
export async function stopAfter<Result>(
  work: () => Promise<Result>,
  stop: () => Promise<void>,
): Promise<Result> {
  let stopping: Promise<void> | undefined;
  const stopOnce = (): Promise<void> => (stopping ??= stop());
  const interrupt = (): void => void stopOnce().finally(() => process.exit(130));
  process.on('SIGINT', interrupt).on('SIGTERM', interrupt);
  try {
    return await work();
  } finally {
    await stopOnce();
    process.off('SIGINT', interrupt).off('SIGTERM', interrupt);
  }
}
