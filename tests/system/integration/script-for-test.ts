import { execFileSync, spawn, type ChildProcess } from 'node:child_process';
import {
  chmodSync,
  chownSync,
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { describeServer, type ContainerServer } from '#backup/containers/container-shop.js';
import { Shell } from '#backup/shell.js';
import { prepareDataFolders, type DataFolders } from '#launcher/state/data-folder.js';
import { findFreePorts } from '#launcher/system/ports.js';
import { openStateFolder } from '#launcher/state/state-folder.js';
import { findSystemUser } from '#launcher/system/system-user.js';
import pg from 'pg';
import { waitUntil } from '../e2e/wait-until.js';

const root = path.resolve(import.meta.dirname, '../../../..');
const script = path.join(root, 'charts/tristate/files/postgres-server.sh');
export const deadlineMs = 60_000;

/** Script of the chart with a real server, and with a temporary folder instead of the volumes of a pod. */
export class ScriptForTest {
  private readonly folder = mkdtempSync(path.join(tmpdir(), 'tristate-script-'));
  private readonly folders: DataFolders;
  private child: ChildProcess | undefined;
  port = 0;
  /** The port of postgres-2. */
  portOfOther = 1;
  output = '';

  /** @param place the name and the fixed port of a member, and `MEMBERS` of its cluster */
  constructor(private readonly place?: { name: string; port: number; members: string }) {
    // PostgreSQL may run as another user than the tests.
    chmodSync(this.folder, 0o755);
    this.folders = prepareDataFolders(openStateFolder(this.folder), findSystemUser());
    for (const name of ['script', 'mounted/database', 'mounted/secrets', 'scratch'])
      mkdirSync(path.join(this.folder, name), { recursive: true });
    copyFileSync(script, path.join(this.folder, 'script/server.sh'));
    const { user } = this.folders;
    if (user) chownSync(path.join(this.folder, 'scratch'), user.uid, user.gid);
  }

  /** @param failover address of the database failover, for a member of a cluster */
  async start(failover?: string, port = this.place?.port): Promise<void> {
    [this.port = 0] = port ? [port] : await findFreePorts(1);
    const settings = [
      `port=${this.port}`,
      'listen_addresses=127.0.0.1',
      `unix_socket_directories=${path.join(this.folder, 'scratch')}`,
      // The server is not to outlive the machine.
      'fsync=off',
    ];
    this.child = this.run(
      settings.flatMap((setting) => ['-c', setting]),
      failover,
    );
  }

  /** Starts the script again, on another port, while it still runs. @returns a function that stops the former run */
  async startBesideFormer(): Promise<() => Promise<void>> {
    const former = this.child;
    await this.start();
    return () => this.stop(former);
  }

  /** Resolves when the command before the stop of a pod has ended. */
  async handOver(seconds: number, failover: string): Promise<void> {
    const child = this.run(['hand-over', String(seconds)], failover);
    await new Promise((resolve) => child.once('close', resolve));
  }

  /** The running script, as `backup` and `restore` reach it in a container. */
  asContainer(failover?: string): ContainerServer {
    const spawnOptions = this.spawnOptions(failover);
    const name = spawnOptions.env.MEMBER;
    const server = {
      name,
      shell: new Shell({ name, spawnOptions }),
      folder: spawnOptions.env.PGDATA,
      script: path.join(this.folder, 'script/server.sh'),
      restart: () => this.stop().then(() => this.start(failover, this.port)),
    };
    return describeServer(server, spawnOptions.env.TMPDIR);
  }

  /** As a new pod without a volume has it. The server must be stopped. */
  loseData(): void {
    for (const name of ['shop', 'epoch'])
      rmSync(path.join(this.folders.dataFolder, name), { recursive: true, force: true });
  }

  /** Runs a statement as the superuser. */
  ask(sql: string, database = 'postgres'): string {
    const address = `host=${path.join(this.folder, 'scratch')} port=${this.port} user=postgres dbname=${database}`;
    return this.psql(sql, address).trim();
  }

  private psql(command: string, address: string): string {
    return execFileSync(
      path.join(this.folders.postgres.folder, 'bin/psql'),
      ['-XAtwq', '-c', command, address],
      {
        env: { PGPASSFILE: path.join(this.folder, 'scratch/replicator.pgpass') },
        encoding: 'utf8',
      },
    );
  }

  private run(args: readonly string[], failover?: string): ChildProcess {
    const words = [path.join(this.folder, 'script/server.sh'), ...args];
    const child = spawn('bash', words, { ...this.spawnOptions(failover), stdio: ['ignore', 'pipe', 'pipe'] });
    for (const stream of [child.stdout, child.stderr])
      stream.on('data', (text: Buffer) => (this.output += text.toString()));
    return child;
  }

  private spawnOptions(failover?: string) {
    const { dataFolder, postgres, user } = this.folders;
    const programs = [path.join(postgres.folder, 'bin'), '/usr/bin', '/bin'];
    const pair = `postgres-1=127.0.0.1:${this.port},postgres-2=127.0.0.1:${this.portOfOther}`;
    const { name = 'postgres-1', members = pair } = this.place ?? {};
    return {
      cwd: dataFolder,
      env: {
        PATH: programs.join(':'),
        MEMBER: name,
        MEMBERS: failover === undefined ? '' : members,
        DATABASE_FAILOVER: failover,
        SECRETS: path.join(this.folder, 'mounted'),
        HAD_DATA: path.join(this.folder, 'scratch/had-data'),
        PGDATA: path.join(dataFolder, 'shop'),
        PGPORT: String(this.port),
        TMPDIR: path.join(this.folder, 'scratch'),
      },
      ...(user && { uid: user.uid, gid: user.gid }),
    };
  }

  /** Replaced atomically, like a file in a volume. */
  write(file: string, text: string | Buffer): void {
    const place = path.join(this.folder, file);
    writeFileSync(`${place}.new`, text, { mode: 0o644 });
    renameSync(`${place}.new`, place);
  }

  removeFile(file: string): void {
    rmSync(path.join(this.folder, file));
  }

  listDatabases(...names: string[]): void {
    this.write('script/databases', names.join(' '));
  }

  setPassword(role: string, password: string): void {
    this.write(`mounted/database/${role}.password`, password);
  }

  /** Resolves when the role can log in to the database of its name. */
  async admits(role: string, password: string): Promise<void> {
    const asked = async (): Promise<true | undefined> =>
      (await this.logIn(role, password)) === 'admitted' || undefined;
    await waitUntil(`${role} logs in`, deadlineMs, asked, () => this.output);
  }

  /** Resolves when the script has printed this text. */
  async says(text: string): Promise<void> {
    const isSaid = (): true | undefined => this.output.includes(text) || undefined;
    await waitUntil(`saying ${text}`, deadlineMs, isSaid, () => this.output);
  }

  /** @returns PostgreSQL's error code, or the system's error code if there is no connection */
  async logIn(role: string, password: string): Promise<string> {
    const client = new pg.Client({
      host: '127.0.0.1',
      port: this.port,
      user: role,
      database: role,
      password,
    });
    client.on('error', () => undefined);
    try {
      await client.connect();
      return 'admitted';
    } catch (error) {
      return (error as { code?: string }).code ?? String(error);
    } finally {
      await client.end();
    }
  }

  /** Logs in as a replica does, with the password file that the script has written. */
  askAsReplica(command: string): string {
    return this.psql(command, `host=127.0.0.1 port=${this.port} user=replicator replication=true`);
  }

  /** Sends a signal to the postmaster alone. */
  signalPostmaster(signal: NodeJS.Signals): void {
    process.kill(Number.parseInt(readFileSync(this.inVolume('shop/postmaster.pid'), 'utf8')), signal);
  }

  inVolume(file: string): string {
    return path.join(this.folders.dataFolder, file);
  }

  /** Number of servers that accepted connections, according to the log. */
  get starts(): number {
    return this.output.split('database system is ready to accept connections').length - 1;
  }

  async stop(child = this.child): Promise<void> {
    if (child?.exitCode === null && child.signalCode === null) {
      // Also ends child processes of the script, which write to the same output.
      const ended = new Promise((resolve) => child.once('close', resolve));
      child.kill('SIGTERM');
      await ended;
    }
  }

  async remove(): Promise<void> {
    await this.stop();
    rmSync(this.folders.dataFolder, { recursive: true, force: true });
    rmSync(this.folder, { recursive: true, force: true });
  }
}
