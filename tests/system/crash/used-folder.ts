import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { readClusterRecord } from '#database/postgres/cluster-record.js';
import { asSuperuser } from '#launcher/postgres/roles.js';
import { findLiveRun } from '#launcher/state/run-record.js';
import { findStateFolder } from '#launcher/state/state-folder.js';
import type { TestCustomer } from '../../support/customer/test-customer.js';
import { cliPath, repository, TestShop } from '../e2e/shop.js';

export interface Output {
  readonly exitCode: number;
  /** Both streams, in the order of their lines. */
  readonly text: string;
}

/** A state folder with a history. The test types commands into a shell, as a user would. */
export class UsedFolder {
  /** All commands with their output. */
  transcript = '';
  /** The latest command. */
  command: ChildProcess;
  /** Additional environment variables for each command. */
  environment: Record<string, string> = {};

  private constructor(readonly shop: TestShop) {}

  static async create(): Promise<UsedFolder> {
    return new UsedFolder(await TestShop.create(1));
  }

  /** Undefined while no launcher runs. */
  get stage(): number | undefined {
    return this.run?.stage;
  }

  /** Undefined while no launcher runs. */
  get run() {
    const state = findStateFolder(this.shop.stateFolder);
    return state && findLiveRun(state);
  }

  /** @param onText gets all output so far */
  async paste(line: string, onText?: (text: string) => void, detached = false): Promise<Output> {
    const commands = line.replaceAll('npx tristate', `"${process.execPath}" "${cliPath}"`).split(' && ');
    // With `exec`, a signal reaches the last command.
    const script = [...commands.slice(0, -1), `exec ${commands.at(-1)}`].join(' && ');
    const env = { ...process.env, ...this.environment };
    this.command = spawn('sh', ['-c', `exec 2>&1; ${script}`], { cwd: repository, env, detached });
    let text = '';
    this.command.stdout!.setEncoding('utf8').on('data', (chunk) => {
      text += chunk;
      onText?.(text);
    });
    const [exitCode] = await once(this.command, 'close');
    this.transcript += `\n$ ${line}\n${text}`;
    return { exitCode, text };
  }

  tristate(words: string, onText?: (text: string) => void): Promise<Output> {
    return this.paste(`npx tristate ${words} --state ${this.shop.stateFolder}`, onText);
  }

  /** Sends a signal to the command and its children, as a terminal does, when the command has printed `moment`. */
  async interrupt(words: string, moment: string | undefined, signal: NodeJS.Signals): Promise<Output> {
    let isSent = false;
    const onText = (text: string): void => {
      if (isSent || moment === undefined || !text.includes(moment) || this.command.exitCode !== null) return;
      isSent = process.kill(-this.command.pid!, signal);
    };
    const output = await this.paste(`npx tristate ${words} --state ${this.shop.stateFolder}`, onText, true);
    if (isSent) this.transcript += `(${signal} after "${moment}")\n`;
    return output;
  }

  /** Stops the running stage first. With patience, so that a busy machine neither ends a lease nor gives up a pause. */
  async up(stage: number, options = ''): Promise<Output> {
    if (this.stage !== undefined) await this.tristate('down');
    const always = `--port ${this.shop.port} --no-console --detach --set postgres.patience=3`;
    return this.tristate(`up --stage ${stage} ${always} ${options}`);
  }

  /** As the superuser, on the primary of a cluster. */
  sql(database: string, text: string, server = this.primaries[0]): Promise<Record<string, string>[]> {
    return this.withSession(database, async (client) => (await client.query(text)).rows, server);
  }

  withSession<T>(
    database: string,
    work: Parameters<typeof asSuperuser<T>>[2],
    server = this.primaries[0],
  ): Promise<T> {
    const { port } = this.run!.processes.find(({ name }) => name === server)!;
    return asSuperuser(findStateFolder(this.shop.stateFolder)!, port, work, database);
  }

  /** Slots, subscriptions, settings and processes that only a run of `evolve` may have. */
  async leftOvers(): Promise<string[]> {
    const text = `SELECT slot_name AS name FROM pg_replication_slots WHERE slot_type = 'logical'
      UNION ALL SELECT subname FROM pg_subscription
      UNION ALL SELECT name FROM pg_settings WHERE name = 'max_slot_wal_keep_size' AND setting = '-1'`;
    const rows = await Promise.all(this.primaries.map((server) => this.sql('postgres', text, server)));
    return [
      ...[...rows.flat(), ...this.run!.processes.filter(({ name }) => name.includes('.'))].map(
        ({ name }) => name,
      ),
      ...this.records.filter(({ mode }) => mode === 'cold').map(({ primary }) => `no failover of ${primary}`),
    ];
  }

  private get records() {
    const files = readdirSync(this.shop.stateFolder).filter((name) => /^cluster.*\.json$/.test(name));
    return files.map((name) => readClusterRecord(join(this.shop.stateFolder, name))!);
  }

  /** The names of the running primaries and single servers. */
  get primaries(): string[] {
    const recorded = this.records.map(({ primary }) => primary);
    const names = this.run!.processes.map(({ name }) => name);
    return names.filter((name) => name.endsWith('postgres') || recorded.includes(name));
  }
}

/** The commands in the output that stop the shop and open a stage, by that stage. */
export function advisedStages({ text }: Output): Map<number, string> {
  const advice = text.matchAll(/npx tristate down .* && npx tristate up .*--stage (\d+).*/g);
  return new Map(Array.from(advice, ([command, stage]) => [Number(stage), command]));
}

/** Asserts that the running shop confirms new orders, and that its data matches the test customer's own records. */
export async function expectWhole(customer: TestCustomer): Promise<void> {
  await customer.during(() => Promise.resolve());
  await customer.requireCorrectBooks();
}
