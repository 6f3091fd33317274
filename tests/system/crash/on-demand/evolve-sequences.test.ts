/**
 * Plays random sequences of commands in one state folder. TRISTATE_SEQUENCE_SEED chooses the first seed, and
 * TRISTATE_SEQUENCES the number of folders.
 */
import assert from 'node:assert/strict';
import { expect, it, jest } from '@jest/globals';
import { evolveFailpoints } from '#protocols/evolve/phases.js';
import { Choices } from '../choices.js';
import { dataOf } from '../combinations/dimensions.js';
import { Runner } from '../combinations/runner.js';
import { advisedStages } from '../used-folder.js';

jest.setTimeout(3_600_000);

const firstSeed = Number(process.env['TRISTATE_SEQUENCE_SEED'] ?? 1);
const seeds = Array.from(
  { length: Number(process.env['TRISTATE_SEQUENCES'] ?? 2) },
  (_, index) => firstSeed + index,
);
const actionsPerSequence = 10;

/** The refusals that a user can meet on this way. Each must leave everything as it was. */
const refusedStart = /the existing data .*was written with/;
const refusedRun =
  /has customers' data of its own|This stage shows old data|only to later stages|cannot move/;

class Sequence {
  constructor(
    private readonly runner: Runner,
    private readonly choices: Choices,
  ) {}

  async play(): Promise<void> {
    const { runner, choices } = this;
    await this.up(choices.pick([3, 4, 4, 6, 7, 7, 8, 9]));
    for (let count = 0; count < actionsPerSequence; count += 1) {
      await this.check();
      const canEvolve = runner.stage < 10 && !this.isReadOnly;
      const action = choices.pick([
        'up',
        'advice',
        'delete-old',
        'evolve',
        ...Array(canEvolve ? 5 : 0).fill('evolve'),
      ]);
      if (action === 'evolve') await this.evolve();
      else if (action === 'delete-old') await this.deleteOld();
      else if (action === 'advice' && advisedStages(runner.latest).size > 0)
        await runner.follow(choices.pick([...advisedStages(runner.latest).values()]));
      else await this.up(1 + choices.below(10));
    }
    await this.check();
    for (const data of [...runner.customers.keys()].filter((one) => one !== dataOf(runner.stage))) {
      await runner.follow([...advisedStages(runner.latest)].find(([stage]) => dataOf(stage) === data)![1]);
      await this.check();
    }
  }

  private get isReadOnly(): boolean {
    return this.runner.readOnly.has(dataOf(this.runner.stage));
  }

  private async check(): Promise<void> {
    const { runner } = this;
    // A shop that stays unused is a rehearsal, which a later run may overwrite.
    if (runner.customer === undefined && !this.isReadOnly && this.choices.chance(0.5))
      await runner.openCustomer();
    await runner.check();
  }

  private async up(stage: number): Promise<void> {
    const { runner } = this;
    runner.latest = await runner.folder.up(stage, this.valuesFor(stage));
    if (runner.latest.exitCode === 0) return;
    assert.match(runner.latest.text, refusedStart);
    await runner.restart();
  }

  private async evolve(): Promise<void> {
    const { runner, choices } = this;
    const { folder, stage: from } = runner;
    const to = Math.min(10, from + choices.pick([1, 1, 2, 3]));
    const kind = choices.pick([
      'none',
      'none',
      'error',
      'kill-launcher',
      'kill-launcher',
      'kill-primary',
      'Ctrl-C',
      'down',
    ] as const);
    const point = /error|kill/.test(kind) ? choices.pick(evolveFailpoints) : undefined;
    const options = `--to ${to} ${this.valuesFor(to)}`;
    const afterPhases = 1 + choices.below(8);
    const continues = choices.chance(0.5);
    const otherStage = 1 + choices.below(10);
    const isDue = (text: string): boolean => text.split('✓').length > afterPhases;
    const output = await runner.evolve(options, runner.customer, { kind, point, isDue });
    if (refusedRun.test(output.text)) return assert.equal(runner.stage, from);
    if (kind === 'none') assert.deepEqual([output.exitCode, runner.stage], [0, to]);
    runner.latest = output;
    if (folder.stage === undefined) {
      if (kind === 'down') await runner.restart();
      else if (continues)
        await runner.follow(`npx tristate evolve ${options} --state ${folder.shop.stateFolder}`);
      // The start ignores this stage.
      else await this.up(otherStage);
    }
    runner.noteMove(from);
  }

  private async deleteOld(): Promise<void> {
    const { runner } = this;
    const output = await runner.folder.tristate('evolve --delete-old');
    if (this.isReadOnly) return assert.match(output.text, /has these databases open/);
    assert.equal(output.exitCode, 0);
    runner.readOnly.clear();
    runner.latest = output;
  }

  private valuesFor(stage: number): string {
    const options: [boolean, string][] = [
      [stage >= 4, '--set postgres.synchronous=flush'],
      [stage >= 5, '--set postgres.replicas=1'],
      [stage === 8 || stage === 9, `--set postgres.orderShards=${this.choices.pick([1, 3])}`],
      [stage >= 7, '--set postgres.layout=separate'],
      [stage === 10, '--values examples/tickets/values.yaml'],
    ];
    return options.flatMap(([fits, option]) => (this.choices.chance(0.3) && fits ? option : [])).join(' ');
  }
}

it.each(seeds)(
  'keeps every confirmed order, and names its stage, in the sequence of seed %i',
  async (seed) => {
    const command = `TRISTATE_SEQUENCE_SEED=${seed} TRISTATE_SEQUENCES=1 npm test -- evolve-sequences`;
    const playing = Runner.play(command, async (runner) => {
      await new Sequence(runner, new Choices(seed)).play();
      console.info(`seed ${seed}${runner.folder.transcript.match(/\n\$ .*/g)?.join('')}`);
    });
    await expect(playing).resolves.toBeUndefined();
  },
);
