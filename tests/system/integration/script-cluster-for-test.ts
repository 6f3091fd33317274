import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { readClusterRecord, type ClusterRecord } from '#database/postgres/cluster-record.js';
import { openStateFolder } from '#launcher/state/state-folder.js';
import { findFreePorts } from '#launcher/system/ports.js';
import type { ClusterView } from '#services/database-failover/domain/describe-cluster.js';
import { waitUntil } from '../e2e/wait-until.js';
import { ScriptForTest } from './script-for-test.js';

const program = path.resolve(import.meta.dirname, '../../../bundle/services/database-failover/main.js');
const names = ['postgres-1', 'postgres-2', 'postgres-3'];
const deadlineMs = 120_000;

/** Three servers under the chart's script, and the program of the database failover, as containers run them. */
export class ScriptClusterForTest {
  private readonly state = openStateFolder(mkdtempSync(path.join(tmpdir(), 'tristate-scripts-')));
  private readonly token = readFileSync(this.state.adminTokenPath, 'utf8').trim();
  private readonly members: string;
  private failover: ChildProcess | undefined;
  private output = '';
  readonly servers: readonly [ScriptForTest, ScriptForTest, ScriptForTest];

  private constructor(
    /** Address of the database failover. */
    readonly address: string,
    ports: readonly number[],
  ) {
    const members = names.map((name, index) => `${name}=127.0.0.1:${ports[index]}`).join(',');
    this.members = members;
    const newServer = (index: number): ScriptForTest => {
      const server = new ScriptForTest({ name: names[index]!, port: ports[index]!, members });
      for (const role of ['postgres', 'first', 'replicator', 'failover'])
        server.setPassword(role, `of-${role}`);
      server.listDatabases('first');
      server.write('mounted/secrets/admin-token', this.token);
      return server;
    };
    this.servers = [newServer(0), newServer(1), newServer(2)];
  }

  static async create(): Promise<ScriptClusterForTest> {
    const [port, ...ports] = await findFreePorts(4);
    return new ScriptClusterForTest(`127.0.0.1:${port}`, ports);
  }

  /** Resolves when both replicas follow the primary. */
  async start(synchronous: 'none' | 'flush'): Promise<void> {
    this.startFailover(synchronous);
    for (const server of this.servers) await server.start(this.address);
    await this.isComplete();
  }

  startFailover(synchronous: 'none' | 'flush'): void {
    const passwordFile = path.join(this.state.secretsFolder, 'failover.password');
    writeFileSync(passwordFile, 'of-failover');
    this.failover = spawn(process.execPath, [program], {
      env: {
        TRISTATE_SERVICE: 'database-failover',
        TRISTATE_NAME: 'database-failover',
        TRISTATE_STAGE: '5',
        TRISTATE_HTTP_ADDRESS: this.address,
        TRISTATE_SECRETS_DIR: path.join(this.state.secretsFolder, 'database-failover'),
        TRISTATE_DATABASE_URL: 'postgres://failover@127.0.0.1:1/cluster',
        TRISTATE_DATABASE_PASSWORD_FILE: passwordFile,
        TRISTATE_DATABASE_MEMBERS: this.members,
        TRISTATE_DATABASE_SYNCHRONOUS: synchronous,
        TRISTATE_CLUSTER_RECORD: this.state.clusterRecordPath,
      },
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    for (const stream of [this.failover.stdout, this.failover.stderr])
      stream?.on('data', (text: Buffer) => (this.output += text.toString()));
  }

  async killFailover(): Promise<void> {
    if (this.failover?.kill('SIGKILL') === true) await once(this.failover, 'exit');
  }

  get record(): ClusterRecord {
    return readClusterRecord(this.state.clusterRecordPath)!;
  }

  /** Resolves with the first view of the cluster that is as wanted. */
  sees(what: string, isWanted: (view: ClusterView) => boolean): Promise<ClusterView> {
    const headers = { authorization: `Bearer ${this.token}` };
    const look = async (): Promise<ClusterView | undefined> => {
      if (this.failover?.exitCode !== null)
        throw new Error(`The database failover has ended: ${this.output}`);
      const response = await fetch(`http://${this.address}/control/database`, { headers }).catch(
        () => undefined,
      );
      const view = response?.ok ? ((await response.json()) as ClusterView) : undefined;
      return view && isWanted(view) ? view : undefined;
    };
    const logs = (): string => [this, ...this.servers].map(({ output }) => output.slice(-3_000)).join('\n');
    return waitUntil(what, deadlineMs, look, logs);
  }

  /** Resolves when both replicas are up to date, and could be promoted. */
  isComplete(): Promise<ClusterView> {
    return this.sees('a complete cluster', ({ primary, members, synchronous, synchronousReplicas }) => {
      const replicas = members.filter(({ role, lagBytes }) => role === 'replica' && lagBytes === 0);
      const confirms = synchronous === 'none' || synchronousReplicas === 2;
      return (
        primary !== null &&
        replicas.length === 2 &&
        confirms &&
        !this.record.synchronousReplicas.includes(primary)
      );
    });
  }

  async remove(): Promise<void> {
    await this.killFailover();
    await Promise.all(this.servers.map((server) => server.remove()));
    rmSync(this.state.path, { recursive: true, force: true });
  }
}
