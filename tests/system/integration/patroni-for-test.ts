import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { Client } from 'pg';
import { parse } from 'yaml';
import { listPostgres } from '#bootstrap/install/find-postgres.mjs';
import { findServer } from '#launcher/system/find-server.js';
import { freezeTree, killTree, thaw } from '#launcher/system/freeze-tree.js';
import { endProcess, findProcess, workingFolder, type ProcessId } from '#launcher/system/process-table.js';
import { repositoryRoot } from '#launcher/repository.js';
import { mergeValues, type Mapping } from '#launcher/plan/values/mapping.js';
import { EngineProcess } from './engine-process.js';

const password = 'secret';
const stopMs = 10_000;

interface PatroniOptions {
  readonly name: string;
  /** Name of the cluster in the store. Default: that of deploy/engines/patroni.yaml. */
  readonly scope?: string;
  /** Other users must be able to enter it. */
  readonly folder: string;
  /** HOST:PORT of each member of the store. */
  readonly store: readonly string[];
  readonly storePassword?: string;
  readonly ports: { readonly postgres: number; readonly rest: number };
  /** Replaces settings of deploy/engines/patroni.yaml under `bootstrap.dcs`. */
  readonly settings?: Mapping;
}

/** Debian's Patroni with a PostgreSQL server: `apt-get install patroni postgresql`. */
export class PatroniForTest {
  readonly agent: EngineProcess;
  readonly name: string;
  readonly ports: PatroniOptions['ports'];
  private frozen: ProcessId[] = [];

  constructor(private readonly options: PatroniOptions) {
    this.name = options.name;
    this.ports = options.ports;
    this.agent = new EngineProcess('patroni', options.folder, options.name);
  }

  get configurationFile(): string {
    return path.join(this.agent.folder, 'patroni.json');
  }

  start(): void {
    const shared = parse(readFileSync(path.join(repositoryRoot, 'deploy/engines/patroni.yaml'), 'utf8'));
    // JSON is YAML too.
    writeFileSync(this.configurationFile, JSON.stringify(mergeValues(shared, this.configuration())));
    this.agent.start([this.configurationFile]);
  }

  /** A call of Patroni's REST API; undefined without a response. */
  call(route: string, method = 'GET', body?: object, timeoutMs = 2_000): Promise<Response | undefined> {
    const request = {
      method,
      ...(body && { body: JSON.stringify(body) }),
      signal: AbortSignal.timeout(timeoutMs),
    };
    return fetch(`http://127.0.0.1:${this.ports.rest}${route}`, request).catch(() => undefined);
  }

  /** `leader`, `replica` or `sync_standby`, once the server runs; undefined before that. */
  async role(): Promise<string | undefined> {
    const response = await this.call('/cluster');
    if (response?.ok !== true) return undefined;
    const { members } = (await response.json()) as {
      members: { name: string; role: string; state: string }[];
    };
    const self = members.find(({ name }) => name === this.name);
    return self?.state === 'running' || self?.state === 'streaming' ? self.role : undefined;
  }

  async query(statement: string): Promise<Record<string, unknown>[]> {
    const client = new Client({
      host: '127.0.0.1',
      port: this.ports.postgres,
      user: 'postgres',
      password,
      database: 'postgres',
      connectionTimeoutMillis: 2_000,
    });
    client.on('error', () => undefined);
    try {
      await client.connect();
      const { rows } = await client.query<Record<string, unknown>>(statement);
      return rows;
    } finally {
      await client.end().catch(() => undefined);
    }
  }

  /** The processes of the member's machine. PostgreSQL is no child of Patroni. */
  get processes(): ProcessId[] {
    return [this.agent.id, this.findServer()].filter((one) => one !== undefined);
  }

  /** As a power failure of its machine. */
  kill(): void {
    for (const one of this.processes) killTree(one);
  }

  /** As a machine that hangs. */
  pause(): void {
    this.frozen = this.processes.flatMap(freezeTree);
  }

  /**
   * Ends the hang. Before version 3.1, a waking Patroni can overwrite the new leader's lock, and keep a stale view of
   * etcd. So a new process replaces such a Patroni, while its PostgreSQL wakes up as a second primary.
   */
  async resume(): Promise<void> {
    const version = execFileSync(findServer('patroni'), ['--version'], { encoding: 'utf8' });
    const unsafeAgent = /^patroni ([12]\.|3\.0\.)/.test(version) ? this.agent.id : undefined;
    if (unsafeAgent !== undefined) await endProcess(unsafeAgent, 'SIGKILL', stopMs);
    thaw(this.frozen.splice(0));
    if (unsafeAgent !== undefined) this.start();
  }

  /** Unlike `kill`, this lets PostgreSQL release its shared memory. */
  async stop(): Promise<void> {
    this.agent.kill();
    thaw(this.frozen.splice(0));
    const server = this.findServer();
    if (server !== undefined && !(await endProcess(server, 'SIGQUIT', stopMs))) killTree(server);
  }

  private findServer(): ProcessId | undefined {
    const file = path.join(this.agent.folder, 'server', 'postmaster.pid');
    if (!existsSync(file)) return undefined;
    const server = findProcess(Number(readFileSync(file, 'utf8').split('\n')[0]));
    // The file outlives a killed server, whose id another process may have by now.
    const place = server && (workingFolder(server.pid) ?? server.command);
    return place?.includes(this.agent.folder) ? server : undefined;
  }

  private configuration(): Mapping {
    const { name, scope, store, storePassword, ports, settings = {} } = this.options;
    const { folder } = this.agent;
    const rest = `127.0.0.1:${ports.rest}`;
    const postgres = `127.0.0.1:${ports.postgres}`;
    return {
      name,
      ...(scope !== undefined && { scope }),
      restapi: { listen: rest, connect_address: rest },
      etcd3: {
        hosts: store,
        ...(storePassword !== undefined && { username: 'root', password: storePassword }),
      },
      bootstrap: { dcs: settings },
      watchdog: { mode: 'off' },
      postgresql: {
        listen: postgres,
        connect_address: postgres,
        data_dir: path.join(folder, 'server'),
        bin_dir: path.join(listPostgres()[0]?.folder ?? '', 'bin'),
        pgpass: path.join(folder, 'passwords'),
        authentication: {
          superuser: { username: 'postgres', password },
          replication: { username: 'replication', password },
        },
        parameters: { unix_socket_directories: folder, shared_buffers: '32MB' },
        basebackup: { checkpoint: 'fast' },
        remove_data_directory_on_rewind_failure: true,
        pg_hba: ['local all all trust', 'host all,replication all 127.0.0.1/32 md5'],
      },
    };
  }
}
