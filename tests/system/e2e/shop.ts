import { execFile } from 'node:child_process';
import { chmodSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, jest } from '@jest/globals';
import { inspectShop, nothingRuns, type ShopStatus } from '#launcher/shop/inspect-shop.js';
import { findFreePorts, probePort } from '#launcher/system/ports.js';
import { readRunRecord } from '#launcher/state/run-record.js';
import { findStateFolder } from '#launcher/state/state-folder.js';
import type { Verdict } from '#client/control-client.js';
import type { RemoteTransport } from '#contract/choices.js';
import { verdictSchema } from '#contract/control/schemas.js';
import { timedStart } from '../../support/jest/start-times.js';

export const repository = path.join(import.meta.dirname, '../../../..');
export const cliPath = path.join(repository, 'bootstrap', 'tristate.mjs');

/** Time for a first start, which creates a database cluster, on a busy machine. */
const COMMAND_DEADLINE_MS = 180_000;
/** Longer than the timeout of a command, so that the test reports the message of the command. */
export const START_DEADLINE_MS = 210_000;
const STOP_DEADLINE_MS = 120_000;
const TEST_DEADLINE_MS = 180_000;

export interface CliResult {
  exitCode: number;
  stdout: string;
  stderr: string;
}

/** Runs a command of `tristate` in a separate process. */
export function tristate(
  args: readonly string[],
  program = cliPath,
  variables?: Record<string, string>,
): Promise<CliResult> {
  return new Promise((resolve) => {
    const env = variables && { ...process.env, ...variables };
    const options = { cwd: repository, env, timeout: COMMAND_DEADLINE_MS, killSignal: 'SIGKILL' } as const;
    execFile(process.execPath, [program, ...args], options, (error, stdout, stderr) => {
      const exitCode = error === null ? 0 : typeof error.code === 'number' ? error.code : -1;
      resolve({ exitCode, stdout, stderr });
    });
  });
}

/** Without a front door, each instance of a stage has a port, in ascending order. */
const DOORS = 3;

/** Free port, followed by further free ones that a stage may need. */
export async function findFreePort(): Promise<number> {
  for (;;) {
    const [first = 0] = await findFreePorts(1);
    const states = await Promise.all(Array.from({ length: DOORS }, (_, next) => probePort(first + next)));
    if (states.every((state) => state === 'free')) return first;
  }
}

export function isRunning(pid: number): boolean {
  try {
    process.kill(pid, 0);
    // Ended processes stay in the list until they are reaped. Linux shows their state in /proc.
    return process.platform !== 'linux' || !/\) [ZX] /.test(readFileSync(`/proc/${pid}/stat`, 'utf8'));
  } catch {
    return false;
  }
}

/** On a busy machine, a primary that is slow for three seconds must not cause a failover. */
export const patient = ['postgres.patience=3'];

export interface TestShopOptions {
  readonly folderPrefix?: string | undefined;
  readonly hasConsole?: boolean;
  /** The default is that of the stage. */
  readonly transport?: RemoteTransport | undefined;
  /** URLs of an etcd cluster. */
  readonly store?: string;
  readonly hasNetworkFaults?: boolean;
  /** Further values, as for `--set`. The default is `patient`. */
  readonly settings?: readonly string[];
  /** A file of further values, as for `--values`. */
  readonly values?: string;
  /** Further variables for `tristate up`. */
  readonly environment?: () => Record<string, string>;
}

/** A shop of its own on a free port, whose state is in a folder of its own. */
export class TestShop {
  private constructor(
    readonly stage: number,
    readonly port: number,
    readonly stateFolder: string,
    private readonly options: TestShopOptions,
  ) {}

  static async create(stage: number, options: TestShopOptions = {}): Promise<TestShop> {
    const stateFolder = mkdtempSync(path.join(tmpdir(), options.folderPrefix ?? 'tristate-test-'));
    // If the tests run as root, PostgreSQL runs as another user. If that user could not enter the state folder, the
    // launcher would keep the databases in /var/lib/tristate, outside the folder of the test run.
    chmodSync(stateFolder, 0o755);
    return new TestShop(stage, await findFreePort(), stateFolder, options);
  }

  get url(): string {
    return `http://127.0.0.1:${this.port}`;
  }

  get adminToken(): string {
    return readFileSync(path.join(this.stateFolder, 'admin-token'), 'utf8').trim();
  }

  /** Key that signs the tokens of users. */
  get tokenKey(): string {
    return readFileSync(path.join(this.stateFolder, 'secrets', 'token-key'), 'utf8').trim();
  }

  /** The arguments of `tristate up` for this shop. */
  get upArguments(): string[] {
    const {
      hasConsole,
      transport,
      store,
      hasNetworkFaults,
      values,
      settings = this.stage < 5 ? [] : patient,
    } = this.options;
    return [
      'up',
      '--stage',
      `${this.stage}`,
      '--port',
      `${this.port}`,
      '--state',
      this.stateFolder,
      '--detach',
      ...(hasConsole ? [] : ['--no-console']),
      ...(transport === undefined ? [] : ['--transport', transport]),
      ...(store === undefined ? [] : ['--store', store]),
      ...(hasNetworkFaults ? ['--network-faults'] : []),
      ...(values === undefined ? [] : ['--values', values]),
      ...settings.flatMap((setting) => ['--set', setting]),
    ];
  }

  async start(): Promise<void> {
    const { exitCode, stdout, stderr } = await tristate(
      this.upArguments,
      cliPath,
      this.options.environment?.(),
    );
    if (exitCode !== 0) throw new Error(`tristate up ended with ${exitCode}\n${stdout}\n${stderr}`);
  }

  /** Output of `tristate status --json`. */
  async status(): Promise<ShopStatus> {
    const state = findStateFolder(this.stateFolder);
    if (state === undefined) return nothingRuns;
    const record = readRunRecord(state);
    return record === undefined ? nothingRuns : inspectShop(state, record);
  }

  /** Current pid of a process, which changes with a restart by the launcher. */
  async pidOf(name: string): Promise<number> {
    const { processes } = await this.status();
    const pid = processes.find((entry) => entry.name === name)?.pid;
    if (pid === undefined || pid === null)
      throw new Error(`no process ${name} runs; there are ${JSON.stringify(processes)}`);
    return pid;
  }

  /** Of everything that belongs to this shop, the launcher included. */
  async pids(): Promise<number[]> {
    const { processes } = await this.status();
    return processes.map(({ pid }) => pid);
  }

  async verify(...options: string[]): Promise<Verdict> {
    const { stdout, stderr } = await tristate(['verify', ...options, '--state', this.stateFolder, '--json']);
    if (stdout === '') throw new Error(`tristate verify printed nothing: ${stderr}`);
    const verdict = verdictSchema.safeParse(JSON.parse(stdout));
    if (!verdict.success) throw new Error(`tristate verify printed no verdict: ${stdout}`);
    return verdict.data;
  }

  /** Stops all processes and deletes the data, also after a failed start. Every suite ends with this. */
  async remove(): Promise<void> {
    const pids = await this.pids().catch(() => []);
    const { exitCode, stderr } = await tristate(['down', '--state', this.stateFolder, '--delete-data']);
    rmSync(this.stateFolder, { recursive: true, force: true });
    if (exitCode !== 0) throw new Error(`tristate down ended with ${exitCode}\n${stderr}`);
    const left = pids.filter(isRunning);
    if (left.length > 0) throw new Error(`tristate down left processes behind: ${left.join(', ')}`);
  }
}

/** A shop for all tests of a file: started before the first, removed after the last, failed or not. */
export function useShop(stage: number, options?: TestShopOptions): () => TestShop {
  // Each wait in a test has its own timeout and message; this one is longer than all of them.
  jest.setTimeout(TEST_DEADLINE_MS);
  let shop: TestShop | undefined;
  beforeAll(async () => {
    const created = await TestShop.create(stage, options);
    shop = created;
    await timedStart(`shop of stage ${stage}`, () => created.start());
  }, START_DEADLINE_MS);
  afterAll(async () => {
    await shop?.remove();
  }, STOP_DEADLINE_MS);
  return () => {
    if (shop === undefined) throw new Error('the shop has not been started yet');
    return shop;
  };
}
