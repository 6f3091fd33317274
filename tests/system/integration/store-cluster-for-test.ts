import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { findFreePorts } from '#launcher/system/ports.js';
import { openReplicatedLog } from '#services/store/consensus/open-replicated-log.js';
import { StoreMetrics } from '#services/store/adapters/store-metrics.js';
import { startStoreMember, type StoreMember } from '#services/store/store-member.js';
import { silent } from './postgres-for-test.js';

const names = ['store-1', 'store-2', 'store-3'];

/** Three members of the store with their logs on disk, in this process. */
export class StoreClusterForTest {
  private readonly folder = mkdtempSync(path.join(tmpdir(), 'tristate-store-'));
  private readonly members: (StoreMember | undefined)[] = [];

  private constructor(private readonly ports: readonly number[]) {}

  static async start(): Promise<StoreClusterForTest> {
    const cluster = new StoreClusterForTest(await findFreePorts(2 * names.length));
    await Promise.all(names.map((_, index) => cluster.startMember(index)));
    return cluster;
  }

  get urls(): readonly string[] {
    return this.ports.slice(names.length).map((port) => `http://127.0.0.1:${port}`);
  }

  async stopMember(index: number): Promise<void> {
    await this.members[index]?.close();
    this.members[index] = undefined;
  }

  /** As in Kubernetes without volumes: the new member has the name and the address of the old one. */
  async replaceMember(index: number): Promise<void> {
    await this.stopMember(index);
    rmSync(this.folderOf(index), { recursive: true });
    await this.startMember(index);
  }

  async close(): Promise<void> {
    await Promise.all(this.members.map((_, index) => this.stopMember(index)));
    rmSync(this.folder, { recursive: true, force: true });
  }

  private folderOf(index: number): string {
    return path.join(this.folder, names[index] ?? '');
  }

  private async startMember(index: number): Promise<void> {
    const name = names[index] ?? '';
    const { ports, urls } = this;
    const members = names.map((one, other) => ({ name: one, address: `127.0.0.1:${ports[other]}` }));
    const log = {
      name,
      folder: this.folderOf(index),
      listen: { host: '127.0.0.1', port: ports[index] ?? 0 },
      clientUrls: [urls[index] ?? ''],
      members,
      logger: silent,
      failed: (error: Error) => {
        throw error;
      },
    };
    this.members[index] = await startStoreMember({
      client: { host: '127.0.0.1', port: ports[index + names.length] ?? 0 },
      maxBytes: 64 * 1024 * 1024,
      keepRevisions: undefined,
      password: undefined,
      metrics: new StoreMetrics(name),
      openLog: (state) => openReplicatedLog(log, state),
    });
  }
}
