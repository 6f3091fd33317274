/** The steps of a sequence that back up and restore, as a careless operator would, and the check that no order is out of reach. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { readEvolveRecord } from '#launcher/evolve/evolve-record.js';
import { findStateFolder } from '#launcher/state/state-folder.js';
import { newTempFolder } from '../../support/run/temp-folder.js';
import { waitUntil } from '../e2e/wait-until.js';
import type { Choices } from './choices.js';
import { deadlineMs, type Runner } from './combinations/runner.js';
import { ordersInSet, ordersInShop } from './stored-orders.js';
import type { Output } from './used-folder.js';

const restoreMoments = [
  '✓ unpack',
  'The downtime begins now',
  '✓ stop the shop',
  '✓ replace the data',
  '✓ PostgreSQL',
  '✓ users',
  '✓ count the orders',
];
const maxAttempts = 3;

const missingIn = (found: Set<string>, wanted: Set<string>): string[] => [...wanted.difference(found)];

export class RestoreSteps {
  /** Each order that a customer has seen confirmed. */
  private readonly confirmed = new Set<string>();
  /** The orders that each backup file and each listed set must bring back. */
  private readonly sources = new Map<string, Set<string>>();
  private readonly files = newTempFolder();

  constructor(
    private readonly runner: Runner,
    private readonly choices: Choices,
  ) {}

  private get state() {
    return findStateFolder(this.runner.folder.shop.stateFolder)!;
  }

  /** Asserts that each confirmed order is in the shop, or in a set that `aside` lists. */
  async check(): Promise<void> {
    this.noteConfirmed();
    const { exitCode, text } = await this.runner.folder.tristate('aside --json');
    assert.equal(exitCode, 0);
    let reachable = await ordersInShop(this.state);
    for (const { name, orders } of JSON.parse(text.slice(text.indexOf('{'))).sets) {
      if (!this.sources.has(name)) this.sources.set(name, await ordersInSet(this.state, name));
      assert.ok(orders >= this.sources.get(name)!.size, `${name} is listed with ${orders} orders`);
      reachable = reachable.union(this.sources.get(name)!);
    }
    assert.deepEqual(missingIn(reachable, this.confirmed), []);
  }

  async backUp(): Promise<void> {
    const { runner, choices } = this;
    const file = join(this.files, `${this.sources.size}.backup`);
    const isStopped = choices.chance(0.25);
    const isInterrupted = choices.chance(0.3);
    const signal = choices.pick(['SIGINT', 'SIGKILL'] as const);
    const before = await ordersInShop(this.state);
    if (isStopped) await runner.folder.tristate('down');
    else runner.customer?.start({ requestsPerSecond: 4, retries: false });
    if (isInterrupted) await runner.folder.interrupt(`backup ${file}`, '✓ copy', signal);
    assert.equal((await runner.folder.tristate(`backup ${file}`)).exitCode, 0);
    await runner.customer?.stop();
    this.sources.set(file, before);
    if (isStopped) await runner.restart();
  }

  /** Restores a backup or a set under orders. After each interruption, the operator repeats, runs `up`, or takes another source. */
  async restore(): Promise<void> {
    const { runner, choices } = this;
    if (this.sources.size === 0) await this.backUp();
    const before = await ordersInShop(this.state);
    let source = choices.pick([...this.sources.keys()]);
    runner.customer?.start({ requestsPerSecond: 4, retries: false });
    let output: Output;
    for (let attempt = 1; ; attempt++) {
      const moment = attempt < maxAttempts && choices.chance(0.65) ? choices.pick(restoreMoments) : undefined;
      output = await this.attempt(source, moment, choices.pick(['SIGINT', 'SIGKILL'] as const));
      if (output.exitCode === 0) break;
      assert.ok(
        moment !== undefined && output.text.includes(moment),
        `the restore has failed:\n${output.text}`,
      );
      const next = choices.pick(['repeat', 'repeat', 'up', 'other'] as const);
      if (next === 'other') source = choices.pick([...this.sources.keys()]);
      if (next === 'up') await this.tryUp();
    }
    await this.endCustomers(output);
    assert.deepEqual(missingIn(await ordersInShop(this.state), this.sources.get(source)!), []);

    const [, wayBack, name] = [...output.text.matchAll(/To return to it: (.* (\S+))$/gm)].at(-1)!;
    assert.deepEqual(
      missingIn(await ordersInSet(this.state, name), before),
      [],
      `${name} is not the way back`,
    );
    if (!choices.chance(0.5)) return;
    await runner.follow(`${wayBack} --yes`);
    await this.endCustomers(runner.latest);
    assert.deepEqual(missingIn(await ordersInShop(this.state), before), []);
  }

  /** A running shop refuses the backup of another stage, and advises `down`. */
  private async attempt(source: string, moment: string | undefined, signal: NodeJS.Signals): Promise<Output> {
    const { folder } = this.runner;
    const output = await folder.interrupt(`restore --yes ${source}`, moment, signal);
    if (!output.text.includes('If this is the right file, stop the shop')) return output;
    await folder.tristate('down');
    return folder.interrupt(`restore --yes ${source}`, moment, signal);
  }

  /** `up` starts the shop on complete data, or says how to finish the restore. */
  private async tryUp(): Promise<void> {
    const { folder } = this.runner;
    await waitUntil(
      'the end of a start',
      deadlineMs,
      () => [undefined, 'ready'].includes(folder.run?.phase) || undefined,
    );
    await folder.tristate('down');
    const { exitCode, text } = await folder.tristate(`up ${readEvolveRecord(this.state).data![0].upOptions}`);
    if (exitCode !== 0)
      assert.match(text, /A restore was interrupted. To finish it:\n +npx tristate restore/);
  }

  /** The customers' books no longer describe the shop. Their confirmed orders must stay within reach. */
  private async endCustomers(output: Output): Promise<void> {
    const { runner } = this;
    await Promise.all(runner.customers.values().map((customer) => customer.stop()));
    this.noteConfirmed();
    runner.customers.clear();
    runner.latest = output;
    runner.readOnly.clear();
    const { readOnly } = readEvolveRecord(this.state);
    if (readOnly.includes('shop')) runner.readOnly.add(1);
    if (readOnly.includes('shop_account')) runner.readOnly.add(8);
  }

  private noteConfirmed(): void {
    for (const { confirmed } of this.runner.customers.values())
      for (const { kind, id } of confirmed) if (kind === 'order') this.confirmed.add(id);
  }
}
