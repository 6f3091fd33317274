import { spawn, type ChildProcess } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { waitFor } from '#client/wait-for.js';
import { findServer } from '#launcher/system/find-server.js';
import { findFreePorts } from '#launcher/system/ports.js';
import { repositoryRoot } from '#launcher/repository.js';

export type StoreKind = 'store' | 'etcd';

const memberCount = 3;
const startMs = 60_000;

interface Member {
  readonly name: string;
  /** HOST:PORT */
  readonly client: string;
  readonly peer: string;
  readonly data: string;
}

/** Three members of the store or of Debian's etcd, with their defaults. */
export class StoreServers {
  private readonly folder = mkdtempSync(join(tmpdir(), 'store-'));
  private readonly processes = new Map<string, ChildProcess>();
  private members: readonly Member[] = [];

  constructor(
    readonly kind: StoreKind,
    /** Of the user `root`, for the store alone. */
    private readonly password?: string,
  ) {}

  get urls(): string[] {
    return this.members.map(({ client }) => `http://${client}`);
  }

  async start(): Promise<void> {
    const ports = await findFreePorts(2 * memberCount);
    this.members = Array.from({ length: memberCount }, (_, index) => ({
      name: `n${index + 1}`,
      client: `127.0.0.1:${ports[2 * index]}`,
      peer: `127.0.0.1:${ports[2 * index + 1]}`,
      data: join(this.folder, `n${index + 1}`),
    }));
    for (const member of this.members) this.run(member);
    await waitFor(() => this.findLeader(), { timeoutMs: startMs });
  }

  /** URL of the leader, as most of the members see it. */
  async findLeader(): Promise<string | undefined> {
    const states = await Promise.all(this.members.map(({ client }) => readStatus(client)));
    const index = states.findIndex((state) => state !== undefined && state.leader === state.header.member_id);
    return this.urls[index];
  }

  /** As a power failure of one machine. */
  kill(url: string): void {
    const member = this.members.find(({ client }) => url.endsWith(client));
    if (member !== undefined) this.processes.get(member.name)?.kill('SIGKILL');
  }

  async restart(url: string): Promise<void> {
    const member = this.members.find(({ client }) => url.endsWith(client));
    if (member === undefined) return;
    this.run(member);
    await waitFor(async () => (await readStatus(member.client))?.leader, { timeoutMs: startMs });
  }

  stop(): void {
    for (const child of this.processes.values()) child.kill('SIGKILL');
    rmSync(this.folder, { recursive: true, force: true });
  }

  private run(member: Member): void {
    const [command, args] = this.kind === 'etcd' ? this.etcd(member) : this.store(member);
    this.processes.set(member.name, spawn(command, args, { stdio: 'ignore' }));
  }

  private store({ name, client, peer, data }: Member): [string, string[]] {
    const members = this.members.map((member) => `${member.name}=${member.peer}`).join(',');
    const main = join(repositoryRoot, 'dist/bundle/services/store/main.js');
    const options: Record<string, string> = { name, data, client, peer, members, 'log-level': 'warn' };
    if (this.password !== undefined) {
      options['password-file'] = join(this.folder, 'password');
      writeFileSync(options['password-file'], this.password, { mode: 0o600 });
    }
    return [process.execPath, [main, ...Object.entries(options).map(([key, value]) => `--${key}=${value}`)]];
  }

  private etcd({ name, client, peer, data }: Member): [string, string[]] {
    const options = {
      name,
      'data-dir': data,
      'listen-client-urls': `http://${client}`,
      'advertise-client-urls': `http://${client}`,
      'listen-peer-urls': `http://${peer}`,
      'initial-advertise-peer-urls': `http://${peer}`,
      'initial-cluster': this.members.map((member) => `${member.name}=http://${member.peer}`).join(','),
    };
    return [findServer('etcd'), Object.entries(options).map(([key, value]) => `--${key}=${value}`)];
  }
}

interface Status {
  readonly header: { readonly member_id: string };
  /** Absent without a leader. */
  readonly leader?: string;
}

async function readStatus(client: string): Promise<Status | undefined> {
  const request = { method: 'POST', body: '{}', signal: AbortSignal.timeout(1_000) };
  const response = await fetch(`http://${client}/v3/maintenance/status`, request).catch(() => undefined);
  return response?.ok === true ? ((await response.json()) as Status) : undefined;
}
