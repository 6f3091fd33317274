import assert from 'node:assert/strict';
import { spawn, type ChildProcess } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { readClusterRecord } from '#database/postgres/cluster-record.js';
import { asSuperuser } from '#launcher/postgres/roles.js';
import { findLiveRun } from '#launcher/run-record.js';
import { findStateFolder } from '#launcher/state-folder.js';
import { ShopClient } from '../e2e/shop-client.js';
import { cliPath, repository, TestShop } from '../e2e/shop.js';
import { waitUntil } from '../e2e/wait-until.js';

const openingMinor = 100_000_000;
const answerTimeoutMs = 120_000;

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

  private constructor(readonly shop: TestShop) {}

  static async create(): Promise<UsedFolder> {
    return new UsedFolder(await TestShop.create(1));
  }

  /** Undefined while no launcher runs. */
  get stage(): number | undefined {
    return this.run?.stage;
  }

  private get run() {
    const state = findStateFolder(this.shop.stateFolder);
    return state && findLiveRun(state);
  }

  /** @param onText gets all output so far */
  async paste(line: string, onText?: (text: string) => void): Promise<Output> {
    const commands = line.replaceAll('npx tristate', `"${process.execPath}" "${cliPath}"`).split(' && ');
    // With `exec`, a signal reaches the last command.
    const script = [...commands.slice(0, -1), `exec ${commands.at(-1)}`].join(' && ');
    this.command = spawn('sh', ['-c', `exec 2>&1; ${script}`], { cwd: repository });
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

  private get primaries(): string[] {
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

/** A customer who repeats each order until it has an outcome, and keeps books of their own. */
export class Bookkeeper {
  private readonly login = { owner: `keeper-${randomUUID().slice(0, 8)}`, password: randomUUID() };
  private readonly client: ShopClient;
  private readonly confirmed = new Map<string, number>();
  private readonly openKeys = new Set<string>();
  private accountId = '';
  private token = '';

  constructor(url: string) {
    this.client = new ShopClient(url);
  }

  async register(): Promise<this> {
    const body = { ...this.login, openingBalanceMinor: openingMinor };
    this.accountId = (await this.insist('POST', '/api/accounts', { body })).id;
    return this.logIn();
  }

  /** One attempt, which may fail. */
  async tryOrder(key: string = randomUUID()): Promise<void> {
    this.openKeys.add(key);
    const body = { items: [{ sku: 'MUG-BLU-1', quantity: 1 }] };
    const reply = await this.call('POST', '/api/orders', { body, headers: { 'idempotency-key': key } });
    if (reply?.status === 201) this.confirmed.set(reply.body.id, reply.body.totalMinor);
    if (reply?.status === 201 || reply?.status === 409) this.openKeys.delete(key);
  }

  /** The running stage sells, shows every order that was ever confirmed, and has taken exactly their money. */
  async expectWhole(): Promise<void> {
    await this.logIn();
    const before = this.confirmed.size;
    await waitUntil('a confirmed order', answerTimeoutMs, async () => {
      for (const key of this.openKeys.size > 0 ? [...this.openKeys] : [undefined]) await this.tryOrder(key);
      return (this.confirmed.size > before && this.openKeys.size === 0) || undefined;
    });
    const stored = new Map<string, number>();
    for (let page = 1, total = 1; (page - 1) * 100 < total; page += 1) {
      const body = await this.insist('GET', `/api/orders?pageSize=100&page=${page}`);
      for (const { id, status, totalMinor } of body.items)
        if (status === 'CONFIRMED') stored.set(id, totalMinor);
      ({ total } = body);
    }
    assert.deepEqual(stored, this.confirmed);
    const spentMinor = [...this.confirmed.values()].reduce((sum, minor) => sum + minor, 0);
    const { balanceMinor } = await this.insist('GET', `/api/accounts/${this.accountId}`);
    assert.equal(balanceMinor, openingMinor - spentMinor);
  }

  private async logIn(): Promise<this> {
    this.token = (await this.insist('POST', '/api/tokens', { body: this.login })).token;
    return this;
  }

  private call(method: string, path: string, { body, headers }: { body?: object; headers?: object } = {}) {
    const all = { 'x-consistency': 'strong', authorization: `Bearer ${this.token}`, ...headers };
    return this.client.call(method, path, { body, headers: all }).catch(() => undefined);
  }

  /** Repeats a request while the shop is unavailable. Any other failure is final. */
  private async insist(method: string, path: string, options?: { body: object }) {
    const reply = await waitUntil(`an answer to ${path}`, answerTimeoutMs, async () => {
      const answer = await this.call(method, path, options);
      return answer !== undefined && answer.status < 500 ? answer : undefined;
    });
    assert.ok(reply.status < 300, `${method} ${path}: ${JSON.stringify(reply.body)}`);
    return reply.body;
  }
}
