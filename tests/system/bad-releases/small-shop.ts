import { execFile } from 'node:child_process';
import { chmodSync, readFileSync, writeFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import pg from 'pg';
import { shellWord } from '#bootstrap/shared/shell-word.mjs';
import { Failure } from '#client/failure.js';
import { findFreePorts } from '#launcher/system/ports.js';
import { passwordOf, superuser } from '#launcher/postgres/roles.js';
import { readRunRecord } from '#launcher/state/run-record.js';
import { findStateFolder } from '#launcher/state/state-folder.js';
import type { CliResult } from '../e2e/shop.js';
import { newTempFolder } from '../../support/run/temp-folder.js';
import type { Programs } from './programs.js';
import type { OrderRequest } from './record-requests.js';

/** Only for a command that hangs. */
const commandTimeoutMs = 600_000;

const tablesOfTransactions = `
  SELECT table_schema || '.' || table_name AS name
  FROM information_schema.columns JOIN information_schema.tables USING (table_schema, table_name)
  WHERE column_name = 'gid' AND table_type = 'BASE TABLE'`;
/** By database, the statement that resets the tables without a column `gid`. */
const resets = {
  orders: 'DELETE FROM orders.orders',
  inventory: 'UPDATE inventory.products SET available = initial, reserved = 0, sold = 0',
  account: 'DELETE FROM account.accounts; DELETE FROM account.transfers',
  coordinator: '',
} as const;

/** The smallest shop of stage 10, run by the command line of any checkout. Unlike `TestShop`, it needs no Jest. */
export class SmallShop {
  private readonly stateFolder = newTempFolder('bad-releases-');
  private upArguments: readonly string[] = [];

  constructor(
    readonly programs: Programs,
    readonly protocol: string,
    /** Without the search service, inventory lists the products. */
    readonly hasSearch: boolean,
    readonly hasCache = false,
  ) {}

  async start(): Promise<void> {
    // PostgreSQL may run as another user.
    chmodSync(this.stateFolder, 0o755);
    writeFileSync(this.programs.requestsFile, '');
    const [port] = await findFreePorts(1);
    this.upArguments = [
      'up',
      '--detach',
      '--no-console',
      `--port=${port}`,
      '--values=charts/tristate/ci/minimal-values.yaml',
      `--set=orders.protocol=${this.protocol},services.order.program=${this.programs.writeStableOrder()}`,
      `--set=services.search.replicas=${Number(this.hasSearch)},redis.enabled=${this.hasCache}`,
    ];
    await this.require(this.upArguments);
  }

  /** Returns a command that stops the shop and starts it again. Its launcher first imports the module `preload`. */
  restartLine(preload: string): string[] {
    const [down, up] = [['down'], this.upArguments].map((args) => this.lineOf(args).map(shellWord).join(' '));
    return [
      'sh',
      '-c',
      `${down} && NODE_OPTIONS=${shellWord(`--import=${pathToFileURL(preload).href}`)} ${up}`,
    ];
  }

  async restart(): Promise<void> {
    await this.require(['down']);
    await this.require(this.upArguments);
  }

  /** Returns the command that runs `tristate` with these arguments on this shop. */
  lineOf(args: readonly string[]): string[] {
    return [process.execPath, this.programs.commandLine, ...args, `--state=${this.stateFolder}`];
  }

  remove(): Promise<void> {
    return this.require(['down', '--delete-data']);
  }

  /** Runs a command of `tristate`. `watched` is a second command, which follows after `--`. */
  run(args: readonly string[], watched?: readonly string[]): Promise<CliResult> {
    const line = [...this.lineOf(args).slice(1), ...(watched ? ['--', ...watched] : [])];
    const options = { cwd: this.programs.checkout, timeout: commandTimeoutMs, maxBuffer: 2 ** 26 };
    return new Promise((resolve) => {
      execFile(process.execPath, line, options, (error, stdout, stderr) => {
        const exitCode = error === null ? 0 : typeof error.code === 'number' ? error.code : -1;
        resolve({ exitCode, stdout, stderr });
      });
    });
  }

  async require(args: readonly string[]): Promise<void> {
    const { exitCode, stdout, stderr } = await this.run(args);
    if (exitCode !== 0) throw new Failure(`${args.join(' ')} ended with ${exitCode}\n${stdout}${stderr}`);
  }

  async query<Row extends pg.QueryResultRow>(
    database: string,
    text: string,
    values?: unknown[],
  ): Promise<Row[]> {
    const state = findStateFolder(this.stateFolder);
    const port = state && readRunRecord(state)?.processes.find(({ kind }) => kind === 'postgres')?.port;
    if (state === undefined || port === undefined) throw new Failure('The shop has no running PostgreSQL.');
    const password = passwordOf(state, superuser);
    const client = new pg.Client({
      host: '127.0.0.1',
      port,
      user: superuser,
      database,
      password,
      lock_timeout: 30_000,
    });
    await client.connect();
    try {
      return (await client.query<Row>(text, values)).rows;
    } finally {
      await client.end();
    }
  }

  readRequests(): OrderRequest[] {
    const lines = readFileSync(this.programs.requestsFile, 'utf8').split('\n').slice(0, -1);
    return lines.map((line) => JSON.parse(line) as OrderRequest);
  }

  /** Restores the data of a new shop, which is faster than a start. Returns true if `verify` passes afterwards. */
  async reset(): Promise<boolean> {
    for (const [database, reset] of Object.entries(resets)) {
      const tables = await this.query<{ name: string }>(database, tablesOfTransactions);
      await this.query(database, [...tables.map(({ name }) => `DELETE FROM ${name}`), reset].join(';'));
    }
    writeFileSync(this.programs.requestsFile, '');
    return (await this.run(['verify', '--wait=0'])).exitCode === 0;
  }
}
