import type { ChildProcess } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { z } from 'zod';
import { resendingFetch } from '#client/resending-fetch.js';
import type { Progress } from '#bootstrap/shared/progress.mjs';
import { Failure } from '#client/failure.js';
import type { RemoteTransport } from '#contract/choices.js';
import { deleteData } from '#launcher/state/data-folder.js';
import { LocalShop } from '#launcher/shop/local-shop.js';
import { findFreePorts } from '#launcher/system/ports.js';
import { findLiveRun, type RunningProcess } from '#launcher/state/run-record.js';
import { repositoryRoot } from '#launcher/repository.js';
import type { Mapping } from '#launcher/plan/values/mapping.js';
import { stopWhenOrphaned } from '../../tests/all/containers/engine.js';

const verdictSchema = z.object({
  ok: z.boolean(),
  laws: z.array(z.object({ name: z.string(), ok: z.boolean(), expected: z.string(), actual: z.string() })),
});

const settleMs = 20_000;

export interface BenchShopOptions {
  readonly stage: number;
  readonly progress: Progress;
  /** Replaces that of the stage. */
  readonly transport?: RemoteTransport;
  /** Number of replicas; replaces that of the stage. */
  readonly replicas?: number;
  /** The value orders.retention. */
  readonly retention?: string;
  /** Other values of the chart. */
  readonly values?: Mapping;
  /** Keeps the overload protection and the deadline of orders, which most benchmarks turn off. */
  readonly sheds?: boolean;
  /** Further environment variables of the services. */
  readonly environment?: Readonly<Record<string, string>>;
}

/** A shop of the benchmark's own, on free ports and in a temporary folder. */
export class BenchShop {
  readonly shop: LocalShop;
  /** The ports of the other instances at stage 3, where each client chooses an instance. */
  otherPorts: readonly number[] = [];
  private readonly watcher: ChildProcess;

  private readonly folder = mkdtempSync(join(tmpdir(), 'tristate-bench-'));
  private stopping: Promise<void> | undefined;

  constructor(
    readonly port: number,
    { stage, progress, transport, replicas, retention, values, sheds, environment }: BenchShopOptions,
  ) {
    this.watcher = removeShopWhenOrphaned(this.folder);
    this.shop = new LocalShop({
      stage,
      port,
      stateFolder: this.folder,
      progress,
      // Rejected and unfinished orders would distort the measurement.
      neverSheds: sheds !== true,
      ...(transport !== undefined && { transport }),
      ...(replicas !== undefined && { replicas }),
      own: {
        values: {
          // The periodic check of the invariants would compete with the measured work.
          ...(stage === 10 && { monitoring: { invariants: { intervalSeconds: 0 } } }),
          ...values,
          ...(retention !== undefined && { orders: { retention } }),
        },
        sources: ['the options of the benchmark'],
        notices: [],
      },
      ...(environment !== undefined && { environment }),
    });
  }

  static async findPort(): Promise<number> {
    const [port = 0] = await findFreePorts(1);
    return port;
  }

  async start(): Promise<void> {
    const { otherUrls } = await this.shop.start();
    this.otherPorts = otherUrls.map((url) => Number(new URL(url).port));
  }

  stop(): Promise<void> {
    this.stopping ??= this.stopOnce();
    return this.stopping;
  }

  private async stopOnce(): Promise<void> {
    await this.shop.stop();
    deleteData(this.shop.state);
    rmSync(this.folder, { recursive: true, force: true });
    this.watcher.kill('SIGKILL');
  }

  /** Copies the logs to where they outlive the shop; answers where that is. */
  keepLogs(): string {
    const kept = mkdtempSync(join(tmpdir(), 'tristate-bench-logs-'));
    cpSync(this.shop.state.logsFolder, kept, { recursive: true });
    return kept;
  }

  get processes(): readonly RunningProcess[] {
    return findLiveRun(this.shop.state)?.processes ?? [];
  }

  /** Of the primary: in a shop that has just been started it is the first server. */
  get postgresPort(): number {
    const [primary] = this.postgresPorts;
    if (primary === undefined) throw new Error('the shop has no PostgreSQL');
    return primary;
  }

  get adminToken(): string {
    return readFileSync(this.shop.state.adminTokenPath, 'utf8').trim();
  }

  private get postgresPorts(): number[] {
    const servers = this.processes.filter(({ kind }) => kind === 'postgres');
    return servers.sort((one, other) => one.name.localeCompare(other.name)).map(({ port }) => port);
  }

  /** Throws if an invariant is violated: figures of an inconsistent shop are meaningless. */
  async checkInvariants(): Promise<void> {
    const response = await resendingFetch(
      `http://127.0.0.1:${this.port}/control/invariants?waitMs=${settleMs}`,
      {
        headers: { authorization: `Bearer ${this.adminToken}` },
      },
    );
    const text = await response.text();
    if (response.status !== 200)
      throw new Failure(`The invariants cannot be checked: ${response.status} ${text}`);
    const { ok, laws } = verdictSchema.parse(JSON.parse(text));
    if (ok) return;
    const broken = laws
      .filter((invariant) => !invariant.ok)
      .map((invariant) => `${invariant.name}: ${invariant.expected}, not ${invariant.actual}`);
    throw new Failure(`After this run an invariant is broken:\n  ${broken.join('\n  ')}`);
  }
}

/** A separate process cleans up if the benchmark is killed. */
export function removeShopWhenOrphaned(folder: string): ChildProcess {
  const program = join(repositoryRoot, 'bootstrap/cli.mjs');
  return stopWhenOrphaned(process.execPath, program, 'down', '--state', folder, '--delete-data');
}
