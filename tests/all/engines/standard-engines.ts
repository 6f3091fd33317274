import { randomBytes } from 'node:crypto';
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { stringify } from 'yaml';
import { newProgress } from '#bootstrap/shared/progress.mjs';
import { engineParts, ensureSystemParts } from '#bootstrap/install/system-parts.mjs';
import { Failure } from '#client/failure.js';
import type { ExternalAddress } from '#launcher/plan/values/values.js';
import { StoreServers } from '../../../bench/store/store-servers.js';
import { PatroniCluster } from './patroni-cluster.js';
import { SentinelRedis } from './sentinel-redis.js';

const host = '127.0.0.1';
/** With two Patroni clusters, the participants have the second one, and an address of their own in the values. */
const participants = ['account', 'inventory'];
const roles = [...participants, 'orders', 'coordinator'];

/** etcd, Patroni with HAProxy, and Redis with Sentinel on this machine, set up as docs/reference/standard-engines.md says. */
export class StandardEngines {
  /** Has the log of each program. */
  readonly folder = mkdtempSync(path.join(tmpdir(), 'tristate-engines-'));
  readonly etcd = new StoreServers('etcd');
  readonly patroni = new PatroniCluster(this.folder, 'postgres');
  /** Has the databases of account and inventory. It is `patroni` itself unless there are two clusters. */
  readonly ofParticipants: PatroniCluster;
  readonly redis = new SentinelRedis(this.folder);
  private readonly addressesFile = path.join(this.folder, 'addresses.yaml');

  constructor({ hasTwoClusters = false } = {}) {
    this.ofParticipants = hasTwoClusters ? new PatroniCluster(this.folder, 'participants') : this.patroni;
  }

  get clusters(): PatroniCluster[] {
    return [...new Set([this.patroni, this.ofParticipants])];
  }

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
    for (const cluster of this.clusters) await cluster.start(this.etcd.urls);
    for (const role of roles) {
      const leader = await (participants.includes(role) ? this.ofParticipants : this.patroni).findLeader();
      const password = randomBytes(16).toString('hex');
      writeFileSync(path.join(this.folder, `${role}.password`), password, { mode: 0o600 });
      await leader.query(`CREATE ROLE ${role} LOGIN PASSWORD '${password}'`);
      await leader.query(`CREATE DATABASE ${role} OWNER ${role}`);
    }
    const withOwnAddress = this.ofParticipants === this.patroni ? [] : participants;
    const databases = Object.fromEntries(
      withOwnAddress.map((name) => [name, addressOf(this.ofParticipants)]),
    );
    const addresses = {
      postgres: { external: { ...addressOf(this.patroni), databases } },
      redis: { sentinels: this.redis.sentinels.map((sentinel) => `${host}:${sentinel.port}`) },
      store: { external: this.etcd.urls.join(',') },
    };
    writeFileSync(this.addressesFile, stringify(addresses));
  }

  async stop({ keepsLogs = false } = {}): Promise<void> {
    this.redis.stop();
    await Promise.all(this.clusters.map((cluster) => cluster.stop()));
    this.etcd.stop();
    const members = this.clusters.flatMap((cluster) => cluster.members);
    const folders = keepsLogs ? members.map(({ agent }) => agent.folder) : [this.folder];
    for (const folder of folders) rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
  }
}

function addressOf({ primaryPort, replicasPort }: PatroniCluster): ExternalAddress {
  return { host, port: primaryPort, readHost: host, readPort: replicasPort };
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
