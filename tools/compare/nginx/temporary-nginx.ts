import { execFileSync, spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { waitFor } from '#client/wait-for.js';
import { nginxArguments } from '#launcher/servers/nginx.js';
import { findServer } from '#launcher/system/find-server.js';
import { answersOk } from '#launcher/system/readiness.js';
import { findSystemUser } from '#launcher/system/system-user.js';

const startTimeoutMs = 10_000;
const maxLogLength = 2 ** 22;
/** By the path of nginx. A comparison starts hundreds of instances, and finding the arguments runs two programs. */
const knownArguments = new Map<string, string[]>();

/** Such as `1.22.1`. */
export function findNginxVersion(): string {
  const { stderr } = spawnSync(findServer('nginx'), ['-v'], { encoding: 'utf8' });
  return /\/(\d+\.\d+\.\d+)/.exec(stderr)?.[1] ?? 'unknown';
}

/** An nginx in a temporary folder. Its configuration must keep it in the foreground, and log to standard error. */
export class TemporaryNginx {
  log = '';
  private readonly folder = mkdtempSync(join(tmpdir(), 'tristate-compare-'));
  private readonly nginx: ChildProcess;

  constructor(configuration: string) {
    const { folder } = this;
    // If root starts nginx, its workers run as another user.
    chmodSync(folder, 0o755);
    writeFileSync(join(folder, 'nginx.conf'), configuration);
    const command = findServer('nginx');
    this.nginx = spawn(command, argumentsOf(command), {
      cwd: folder,
      stdio: ['ignore', 'ignore', 'pipe'],
    });
    this.nginx.stderr?.on('data', (text: Buffer) => {
      if (this.log.length < maxLogLength) this.log += text.toString();
    });
  }

  /** Resolves to true when `/healthz` responds at `port`, and to false if nginx ends or stays silent. */
  async starts(port: number): Promise<boolean> {
    const options = { timeoutMs: startTimeoutMs, intervalMs: 10 };
    const isDone = await waitFor(async () => this.hasEnded || answersOk(port, '/healthz'), options);
    return isDone === true && !this.hasEnded;
  }

  reload(configuration: string): void {
    writeFileSync(join(this.folder, 'nginx.conf'), configuration);
    this.nginx.kill('SIGHUP');
  }

  async close(): Promise<void> {
    if (!this.hasEnded) {
      const ended = once(this.nginx, 'close');
      this.nginx.kill('SIGTERM');
      await ended;
    }
    rmSync(this.folder, { recursive: true, force: true });
  }

  private get hasEnded(): boolean {
    return this.nginx.exitCode !== null || this.nginx.signalCode !== null;
  }
}

function argumentsOf(command: string): string[] {
  const found = knownArguments.get(command) ?? [...nginxArguments(command), ...workerArguments()];
  knownArguments.set(command, found);
  return found;
}

/** Under root, nginx would choose the workers' user and group by itself, and that group may not exist. */
function workerArguments(): string[] {
  const user = findSystemUser();
  if (user === undefined) return [];
  const group = execFileSync('/usr/bin/id', ['-gn', user.name], { encoding: 'utf8' }).trim();
  return ['-g', `user ${user.name} ${group};`];
}
