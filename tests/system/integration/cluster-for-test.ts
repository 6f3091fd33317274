import { chmodSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { Client } from 'pg';
import { prepareDataFolders, type DataFolders } from '#launcher/state/data-folder.js';
import { findFreePorts } from '#launcher/system/ports.js';
import { createCluster } from '#launcher/postgres/create-cluster.js';
import { readOrMakeRecord } from '#launcher/postgres/first-record.js';
import {
  asSuperuser,
  createClusterRoles,
  createDatabases,
  databaseEnvironment,
  writeReplicatorPassword,
  type DatabaseAccess,
} from '#launcher/postgres/roles.js';
import { serverFolder } from '#launcher/postgres/server-folder.js';
import { Servers, type PrimaryWork } from '#launcher/postgres/servers.js';
import { openStateFolder, type StateFolder } from '#launcher/state/state-folder.js';
import { findSystemUser } from '#launcher/system/system-user.js';
import type { DatabaseConfig, DatabaseMember } from '#database/config.js';
import {
  readClusterRecord,
  writeClusterRecord,
  type ClusterRecord,
} from '#database/postgres/cluster-record.js';
import { clusterDatabase, failoverRole } from '#database/postgres/replication-names.js';
import { waitUntil } from '../e2e/wait-until.js';
import { timedStart } from '../../support/jest/start-times.js';
import { ServerForTest } from './server-for-test.js';

const streamDeadlineMs = 30_000;

/**
 * A primary and its replicas: real servers on free ports in a temporary folder, created like those of the
 * launcher. Only the test, or a database failover that it starts, restarts or promotes a server. A server
 * starts in the role of the record, and is cloned first if necessary.
 */
export class ClusterForTest {
  private readonly servers: ReadonlyMap<string, ServerForTest>;

  private constructor(
    private readonly state: StateFolder,
    private readonly folders: DataFolders,
    readonly members: readonly DatabaseMember[],
    private readonly runner: Servers,
  ) {
    // Tests kill only servers, not the machine, so data survives without a flush to disk.
    const plans = members.map((member) => runner.plan(member));
    this.servers = new Map(
      plans.map((plan) => [
        plan.name,
        new ServerForTest({ ...plan, args: [...plan.args, '-c', 'fsync=off'] }),
      ]),
    );
  }

  /** `postgres-1` is the primary; all replicas stream when this resolves. */
  static start(replicas: number): Promise<ClusterForTest> {
    return timedStart(`PostgreSQL with ${replicas} replicas`, () => ClusterForTest.startAll(replicas));
  }

  private static async startAll(replicas: number): Promise<ClusterForTest> {
    const folder = mkdtempSync(path.join(tmpdir(), 'tristate-cluster-'));
    // PostgreSQL may run as another user than the tests.
    chmodSync(folder, 0o755);
    const state = openStateFolder(folder);
    const folders = prepareDataFolders(state, findSystemUser());
    const ports = await findFreePorts(replicas + 1);
    const members = ports.map((port, index) => ({ name: `postgres-${index + 1}`, host: '127.0.0.1', port }));
    const names = members.map(({ name }) => name);
    const recordPath = state.clusterRecordPath;
    writeReplicatorPassword(state, folders);
    const { primary } = readOrMakeRecord(recordPath, folders, names, { mode: 'hot', synchronous: 'none' });
    await createCluster(state, folders, primary);
    const runner = new Servers({
      state,
      folders,
      recordPath,
      members,
      settings: { maxConnections: 120, maxPreparedTransactions: 64, sharedBuffersMb: 32 },
      hasFailover: () => false,
      liveOthers: () => 0,
      quickDeaths: () => 0,
      onLine: () => undefined,
    });
    const cluster = new ClusterForTest(state, folders, members, runner);
    await cluster.startPrimary();
    await Promise.all(names.slice(1).map((name) => cluster.startServer(name)));
    await Promise.all(names.slice(1).map((name) => cluster.streams(name)));
    return cluster;
  }

  /** Kills all servers, and deletes their data. */
  async loseData(): Promise<void> {
    for (const { name } of this.members) {
      await this.kill(name);
      rmSync(serverFolder(this.folders, name), { recursive: true, force: true });
    }
  }

  /** Starts the recorded primary with an empty database. */
  async startAnew(): Promise<void> {
    await createCluster(this.state, this.folders, this.record.primary);
    await this.startPrimary();
  }

  private async startPrimary(): Promise<void> {
    const { primary } = this.record;
    await this.startServer(primary);
    const members = this.members.map(({ name }) => name);
    await createClusterRoles(this.state, this.portOf(primary), { services: [], members });
  }

  get dataFolder(): string {
    return this.folders.dataFolder;
  }

  get recordPath(): string {
    return this.state.clusterRecordPath;
  }

  get record(): ClusterRecord {
    const record = readClusterRecord(this.recordPath);
    if (record === undefined) throw new Error('the cluster has no record');
    return record;
  }

  /** Writes the record in place of the database failover. */
  changeRecord(change: Partial<ClusterRecord>): void {
    writeClusterRecord(this.recordPath, { ...this.record, ...change });
  }

  /** Starts a server in its recorded role; resolves when it accepts sessions. */
  startServer(name: string): Promise<void> {
    return this.server(name).start();
  }

  /** Prepares the data folder of a stopped server, as before its start. */
  prepare(name: string, stopped?: AbortSignal): Promise<void> {
    return this.server(name).prepare(stopped);
  }

  /** With SIGKILL. */
  kill(name: string): Promise<void> {
    return this.server(name).kill();
  }

  /** Sends SIGSTOP: connections stay open without a response. */
  pause(name: string): void {
    this.server(name).pause();
  }

  resume(name: string): void {
    this.server(name).resume();
  }

  portOf(name: string): number {
    const member = this.members.find((one) => one.name === name);
    if (member === undefined) throw new Error(`there is no server ${name}`);
    return member.port;
  }

  /** Runs `work` in a superuser's session at a server. */
  at<T>(name: string, work: (client: Client) => Promise<T>): Promise<T> {
    return asSuperuser(this.state, this.portOf(name), work);
  }

  /** Promotes a replica like the database failover, record first, but without a lease. */
  async promote(name: string): Promise<void> {
    this.changeRecord({ epoch: this.record.epoch + 1, primary: name });
    await this.at(name, (client) => client.query('SELECT pg_promote(true, 30)'));
  }

  /** Resolves when the replica streams from the record's primary and has replayed all that was written there before. */
  async streams(name: string): Promise<void> {
    const { primary } = this.record;
    await waitUntil(`${name} streams from ${primary}`, streamDeadlineMs, () =>
      this.at(primary, async (client) => {
        const { rows } = await client.query(
          `SELECT 1 FROM pg_stat_replication
           WHERE application_name = $1 AND state = 'streaming' AND replay_lsn >= pg_current_wal_flush_lsn()`,
          [name],
        );
        return rows.length > 0 ? true : undefined;
      }),
    );
  }

  /** Creates a database and its owner with the same name on the recorded primary. */
  async create(name: string, poolSize = 8): Promise<DatabaseConfig> {
    const port = this.portOf(this.record.primary);
    await createDatabases(this.state, port, [name]);
    await createClusterRoles(this.state, port, {
      services: [name],
      members: this.members.map((member) => member.name),
    });
    return this.config({ database: name, role: name, poolSize, port });
  }

  /** Configuration with the role of the database failover. */
  failoverConfig(): DatabaseConfig {
    const port = this.portOf(this.record.primary);
    return this.config({ database: clusterDatabase, role: failoverRole, poolSize: 2, port });
  }

  /** Like the launcher, which creates the roles. */
  serveEachPrimary(work: PrimaryWork): void {
    void this.runner.serveEachPrimary(work);
  }

  async remove(): Promise<void> {
    this.runner.close();
    for (const server of this.servers.values()) await server.kill();
    rmSync(this.state.path, { recursive: true, force: true });
  }

  private server(name: string): ServerForTest {
    const server = this.servers.get(name);
    if (server === undefined) throw new Error(`there is no server ${name}`);
    return server;
  }

  private config(access: DatabaseAccess): DatabaseConfig {
    const environment = databaseEnvironment(this.state, access);
    const url = new URL(environment['TRISTATE_DATABASE_URL'] ?? '');
    url.password = readFileSync(environment['TRISTATE_DATABASE_PASSWORD_FILE'] ?? '', 'utf8').trim();
    return {
      connectionString: url.href,
      poolSize: access.poolSize,
      members: this.members,
      maxReplicaLagMs: 10_000,
    };
  }
}
