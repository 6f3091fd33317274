import assert from 'node:assert/strict';
import { spawnSync, type ChildProcess } from 'node:child_process';
import path from 'node:path';
import { root } from '../../system/chart/tools.js';
import { stopWhenOrphaned, type Engine } from './engine.js';
import { run } from './run.js';

export interface ContainersOptions {
  readonly engine: Engine;
  readonly ports: { readonly shop: number; readonly console: number; readonly prometheus: number };
  /** Version of the image. */
  readonly version: string;
  /** Compose files. Each one overrides those before it. */
  readonly files: readonly string[];
  /** The folder to which the paths of the files are relative. Default: this checkout. */
  readonly checkout?: string;
  /** Default: a new name. */
  readonly project?: string;
}

const downArguments = [
  '--profile',
  'observability',
  '--profile',
  'traffic',
  'down',
  '--volumes',
  '--remove-orphans',
  '--timeout',
  '10',
];

let made = 0;

/** The containers of a compose file, with a project name and ports for this test only. */
export class Containers {
  readonly environment: Record<string, string>;
  private readonly composeCommand: readonly [string, ...string[]];
  private watcher: ChildProcess | undefined;
  readonly project: string;
  readonly url: string;
  readonly consoleUrl: string;
  readonly prometheusUrl: string;

  constructor({ engine, ports, version, files, checkout = root, project }: ContainersOptions) {
    this.project = project ?? `tristate-test-${process.pid}-${(made += 1)}`;
    this.environment = {
      ...engine.environment,
      TRISTATE_VERSION: version,
      TRISTATE_PORT: String(ports.shop),
      TRISTATE_CONSOLE_PORT: String(ports.console),
      TRISTATE_PROMETHEUS_PORT: String(ports.prometheus),
    };
    const options = [
      '--progress=quiet',
      '--project-directory',
      checkout,
      ...files.flatMap((file) => ['--file', path.resolve(checkout, file)]),
      '-p',
      this.project,
    ];
    this.composeCommand = ['docker', 'compose', ...options];
    this.url = `http://127.0.0.1:${ports.shop}`;
    this.consoleUrl = `http://localhost:${ports.console}`;
    this.prometheusUrl = `http://127.0.0.1:${ports.prometheus}`;
  }

  /** Returns a complete `docker compose` command for this project, which another process can run. */
  commandLine(...args: string[]): [string, ...string[]] {
    const environment = Object.entries(this.environment).map(([name, value]) => `${name}=${value}`);
    return ['env', ...environment, ...this.composeCommand, ...args];
  }

  /** The command of the README, which also builds a missing image. */
  up(): void {
    this.watcher = stopWhenOrphaned(...this.commandLine(...downArguments));
    this.compose('up', '--detach');
  }

  /** Replaces the services by others that call each other over this transport. The data stays. */
  changeTransport(transport: 'grpc' | 'rpc'): void {
    this.environment['TRISTATE_TRANSPORT'] = transport;
    this.compose('up', '--detach');
  }

  /** Starts one service of a profile beside the running ones. */
  upOf(profile: string, service: string): void {
    this.compose('--profile', profile, 'up', '--detach', '--no-build', '--no-deps', service);
  }

  /** Removes all containers, volumes and networks, also those of an interrupted run. */
  down(): void {
    // Docker 20.10 can miscount the endpoints of a network when containers stop at the same time. It then refuses to
    // remove the network until the engine restarts: https://github.com/moby/moby/issues/43286
    for (const id of this.list('container', 'ls')) this.docker('stop', '--time', '0', id);
    this.compose(...downArguments);
    this.watcher?.kill('SIGKILL');
    // Compose only warns about a volume or a network that is still in use.
    assert.deepEqual(this.list('container', 'ls', '--all'), [], 'containers are left');
    assert.deepEqual(this.list('volume', 'ls'), [], 'volumes are left');
    assert.deepEqual(this.list('network', 'ls'), [], 'networks are left');
  }

  /** Replaces the containers of these services, and their volumes of the same names, by new ones. */
  loseVolumes(...services: string[]): void {
    this.compose('rm', '--stop', '--force', ...services);
    this.docker('volume', 'rm', ...services.map((service) => `${this.project}_${service}`));
    this.compose('up', '--detach', '--no-deps', ...services);
  }

  read(service: string, file: string): string {
    return this.execute(service, 'cat', file);
  }

  execute(service: string, ...command: string[]): string {
    return this.compose('exec', '-T', service, ...command).trim();
  }

  kill(service: string): void {
    this.docker('kill', this.id(service));
  }

  start(service: string): void {
    this.docker('start', this.id(service));
  }

  /** Restarts by the engine, since the container was started. */
  restarts(service: string): number {
    return Number(this.docker('inspect', '--format', '{{.RestartCount}}', this.id(service)));
  }

  /** @returns the exit code of a container after its stop */
  stop(service: string): number {
    const id = this.id(service);
    this.docker('stop', '--time', '20', id);
    return Number(this.docker('inspect', '--format', '{{.State.ExitCode}}', id));
  }

  inspect(): { name: string; hardened: boolean; user: string; published: string[] }[] {
    const ids = this.compose('ps', '-q')
      .split('\n')
      .filter((line) => line !== '');
    const all = JSON.parse(this.docker('inspect', ...ids)) as {
      Name: string;
      Config: { User: string };
      HostConfig: {
        ReadonlyRootfs: boolean;
        CapDrop: string[] | null;
        PortBindings: Record<string, { HostIp: string }[]> | null;
      };
    }[];
    return all.map(({ Name, Config, HostConfig }) => ({
      name: Name.slice(1),
      hardened: HostConfig.ReadonlyRootfs && HostConfig.CapDrop?.includes('ALL') === true,
      user: Config.User,
      published: Object.values(HostConfig.PortBindings ?? {}).flatMap((bindings) =>
        bindings.map(({ HostIp }) => HostIp),
      ),
    }));
  }

  logs(): string {
    const [command, ...args] = this.composeCommand;
    const { stdout } = spawnSync(command, [...args, 'logs', '--no-color', '--tail=20'], {
      cwd: root,
      encoding: 'utf8',
      env: { ...process.env, ...this.environment },
    });
    return stdout;
  }

  logOf(service: string): string {
    return this.docker('logs', this.id(service));
  }

  /** @returns the ids of this project's objects that a listing command of Docker finds */
  private list(...command: string[]): string[] {
    const filter = `label=com.docker.compose.project=${this.project}`;
    return this.docker(...command, '--quiet', '--filter', filter)
      .split('\n')
      .filter((line) => line !== '');
  }

  private id(service: string): string {
    return this.compose('ps', '--all', '-q', service).trim();
  }

  private compose(...args: string[]): string {
    const [command, ...before] = this.composeCommand;
    return run(command, [...before, ...args], this.environment);
  }

  private docker(...args: string[]): string {
    return run('docker', args, this.environment);
  }
}
