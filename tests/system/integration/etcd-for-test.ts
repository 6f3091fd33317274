import { execFile, spawn, type ChildProcess } from 'node:child_process';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { findServer } from '#launcher/system/find-server.js';
import { findFreePorts } from '#launcher/system/ports.js';
import { waitUntil } from '../e2e/wait-until.js';

const startDeadlineMs = 20_000;
const commandMs = 15_000;

/** A member of Debian's etcd: `apt-get install etcd-server etcd-client`. */
export class EtcdForTest {
  private child: ChildProcess | undefined;
  /** HOST:PORT */
  address = '';

  async start(): Promise<void> {
    const [client = 0, peer = 0] = await findFreePorts(2);
    this.address = `127.0.0.1:${client}`;
    const peerUrl = `http://127.0.0.1:${peer}`;
    const folder = mkdtempSync(path.join(tmpdir(), 'etcd-'));
    const options = {
      'data-dir': path.join(folder, 'data'),
      'listen-client-urls': `http://${this.address}`,
      'advertise-client-urls': `http://${this.address}`,
      'listen-peer-urls': peerUrl,
      'initial-advertise-peer-urls': peerUrl,
      'initial-cluster': `default=${peerUrl}`,
    };
    const args = Object.entries(options).map(([name, value]) => `--${name}=${value}`);
    this.child = spawn(findServer('etcd'), args, { stdio: 'ignore' });
    await waitUntil('etcd has a leader', startDeadlineMs, async () => {
      const response = await fetch(`http://${this.address}/health`).catch(() => undefined);
      return response?.ok === true || undefined;
    });
  }

  stop(): void {
    this.child?.kill('SIGKILL');
  }
}

export interface CommandResult {
  readonly code: number;
  readonly output: string;
  readonly errors: string;
}

interface CommandOptions {
  readonly input?: string;
  /** The command runs until it has printed so many lines. Without this option, it ends by itself. */
  readonly lines?: number;
}

/** Runs `etcdctl` with an address. */
export function etcdctl(
  address: string,
  args: readonly string[],
  { input = '', lines }: CommandOptions = {},
): Promise<CommandResult> {
  return new Promise((resolve) => {
    const child = execFile(
      findServer('etcdctl'),
      [`--endpoints=${address}`, ...args],
      { env: { ETCDCTL_API: '3', PATH: process.env['PATH'] }, timeout: commandMs, killSignal: 'SIGINT' },
      (error, output, errors) => {
        const code = typeof error?.code === 'number' ? error.code : 0;
        resolve({ code, output, errors });
      },
    );
    let printed = 0;
    child.stdout?.on('data', (text: string) => {
      printed += text.split('\n').length - 1;
      if (lines !== undefined && printed >= lines) child.kill('SIGINT');
    });
    child.stdin?.end(input);
  });
}
