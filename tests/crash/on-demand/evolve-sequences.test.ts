/**
 * Plays random sequences of commands in one state folder. TRISTATE_SEQUENCE_SEED chooses the first seed, and
 * TRISTATE_SEQUENCES the number of folders.
 */
import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import { expect, it, jest } from '@jest/globals';
import { evolveFailpoints } from '#protocols/evolve/phases.js';
import { seededRandom } from '#protocols/seeded-random.js';
import { advisedStages, Bookkeeper, UsedFolder, type Output } from '../used-folder.js';

jest.setTimeout(3_600_000);

const firstSeed = Number(process.env['TRISTATE_SEQUENCE_SEED'] ?? 1);
const seeds = Array.from(
  { length: Number(process.env['TRISTATE_SEQUENCES'] ?? 2) },
  (_, index) => firstSeed + index,
);
const actionsPerSequence = 10;

/** Stages 1 to 7, stages 8 and 9, and stage 10 each have their own databases. */
const dataOf = (stage: number): number => (stage < 8 ? 1 : stage < 10 ? 8 : 10);

/** The refusals that a user can meet on this way. Each must leave everything as it was. */
const refusedStart = /the existing data .*was written with/;
const refusedRun =
  /has customers' data of its own|This stage shows old data|only to later stages|cannot move/;

class Sequence {
  /** The customer of each set of databases that has been used, by `dataOf`. */
  private readonly customers = new Map<number, Bookkeeper>();
  /** The sets whose data has moved. */
  private readonly readOnly = new Set<number>();
  private latest: Output = { exitCode: 0, text: '' };

  constructor(
    private readonly folder: UsedFolder,
    private readonly random: () => number,
  ) {}

  async play(): Promise<void> {
    await this.up(this.pick([3, 4, 4, 6, 7, 7, 8, 9]));
    for (let count = 0; count < actionsPerSequence; count += 1) {
      await this.check();
      const canEvolve = this.stage < 10 && !this.readOnly.has(dataOf(this.stage));
      const action = this.pick([
        'up',
        'advice',
        'delete-old',
        'evolve',
        ...Array(canEvolve ? 5 : 0).fill('evolve'),
      ]);
      if (action === 'evolve') await this.evolve();
      else if (action === 'delete-old') await this.deleteOld();
      else if (action === 'advice' && advisedStages(this.latest).size > 0)
        await this.follow(this.pick([...advisedStages(this.latest).values()]));
      else await this.up(1 + this.below(10));
    }
    await this.check();
    for (const data of [...this.customers.keys()].filter((one) => one !== dataOf(this.stage))) {
      await this.follow([...advisedStages(this.latest)].find(([stage]) => dataOf(stage) === data)![1]);
      await this.check();
    }
  }

  private get stage(): number {
    return this.folder.stage!;
  }

  /** The running stage has its orders and sells, and the messages name every other stage with orders. */
  private async check(): Promise<void> {
    const here = dataOf(this.stage);
    assert.equal((await this.folder.leftOvers()).join(), '');
    // A shop that stays unused is a rehearsal, which a later run may overwrite.
    if (!this.customers.has(here) && !this.readOnly.has(here) && this.chance(0.5))
      this.customers.set(here, await new Bookkeeper(this.folder.shop.url).register());
    await this.customers.get(here)?.expectWhole();
    const named = [...advisedStages(this.latest).keys()].map(dataOf);
    for (const data of this.customers.keys())
      assert.ok(data === here || named.includes(data), `no advice leads to the data of stage ${data}`);
    const verdict = await this.folder.shop.verify();
    assert.ok(verdict.ok, JSON.stringify(verdict));
  }

  private async up(stage: number): Promise<void> {
    this.latest = await this.folder.up(stage, this.valuesFor(stage));
    if (this.latest.exitCode === 0) return;
    assert.match(this.latest.text, refusedStart);
    await this.restart();
  }

  private async follow(command: string): Promise<void> {
    this.latest = await this.folder.paste(command);
    assert.equal(this.latest.exitCode, 0);
  }

  /** Asks a stopped shop for the command that starts it. */
  private async restart(): Promise<void> {
    const { text } = await this.folder.tristate('evolve --to 10 --dry-run');
    await this.follow(/npx tristate up .*/.exec(text)![0]);
  }

  private async evolve(): Promise<void> {
    const { folder, stage: from } = this;
    const to = Math.min(10, from + this.pick([1, 1, 2, 3]));
    const event = this.pick([
      'none',
      'none',
      'error',
      'kill-launcher',
      'kill-launcher',
      'kill-primary',
      'Ctrl-C',
      'down',
    ]);
    const fault = /error|kill/.test(event) ? `--fault ${this.pick(evolveFailpoints)}=${event}` : '';
    const command = `evolve --to ${to} ${this.valuesFor(to)}`;
    const afterPhases = 1 + this.below(8);
    const continues = this.chance(0.5);
    const otherStage = 1 + this.below(10);
    let interruption: Promise<unknown> | boolean | undefined;
    const running = folder.tristate(`${command} ${fault}`, (text) => {
      if (text.split('✓').length <= afterPhases) return;
      if (event === 'Ctrl-C') interruption ??= folder.command.kill('SIGINT');
      if (event === 'down') interruption ??= folder.tristate('down');
    });
    const ended = running.then(() => true);
    const customer = this.customers.get(dataOf(from));
    while (!(await Promise.race([ended, delay(500, false)]))) await customer?.tryOrder();
    const output = await running;
    await interruption;
    if (refusedRun.test(output.text)) return assert.equal(this.stage, from);
    assert.doesNotMatch(output.text, /cannot write/);
    if (event === 'none') assert.deepEqual([output.exitCode, this.stage], [0, to]);
    this.latest = output;
    if (folder.stage === undefined) {
      if (event === 'down') await this.restart();
      else if (continues) await this.follow(`npx tristate ${command} --state ${folder.shop.stateFolder}`);
      // The start ignores this stage.
      else await this.up(otherStage);
    }
    for (const data of [1, 8].filter((one) => one >= dataOf(from) && one < dataOf(this.stage)))
      this.readOnly.add(data);
    if (dataOf(from) === dataOf(this.stage)) return;
    this.readOnly.delete(dataOf(this.stage));
    this.customers.delete(dataOf(from));
    if (customer !== undefined) this.customers.set(dataOf(this.stage), customer);
  }

  private async deleteOld(): Promise<void> {
    const output = await this.folder.tristate('evolve --delete-old');
    if (this.readOnly.has(dataOf(this.stage))) return assert.match(output.text, /has these databases open/);
    assert.equal(output.exitCode, 0);
    this.readOnly.clear();
    this.latest = output;
  }

  private valuesFor(stage: number): string {
    const choices: [boolean, string][] = [
      [stage >= 4, '--set postgres.synchronous=flush'],
      [stage >= 5, '--set postgres.replicas=1'],
      [stage === 8 || stage === 9, `--set postgres.orderShards=${this.pick([1, 3])}`],
      [stage >= 7, '--set postgres.layout=separate'],
      [stage === 10, '--values examples/tickets/values.yaml'],
    ];
    return choices.flatMap(([fits, option]) => (this.chance(0.3) && fits ? option : [])).join(' ');
  }

  private pick<T>(choices: readonly T[]): T {
    return choices[this.below(choices.length)];
  }

  private chance(share: number): boolean {
    return this.below(100) < 100 * share;
  }

  private below(limit: number): number {
    return Math.floor(this.random() * limit);
  }
}

it.each(seeds)(
  'keeps every confirmed order, and names its stage, in the sequence of seed %i',
  async (seed) => {
    const folder = await UsedFolder.create();
    try {
      await expect(new Sequence(folder, seededRandom(seed)).play()).resolves.toBeUndefined();
      console.info(`seed ${seed}${folder.transcript.match(/\n\$ .*/g)?.join('')}`);
    } catch (error) {
      console.error(
        `${folder.transcript}\nRepeat it: TRISTATE_SEQUENCE_SEED=${seed} TRISTATE_SEQUENCES=1 npm test -- evolve-sequences`,
      );
      throw error;
    } finally {
      await folder.shop.remove();
    }
  },
);
