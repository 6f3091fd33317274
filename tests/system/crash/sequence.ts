/** Plays a random sequence of commands in one state folder, and checks the shop after each command. */
import assert from 'node:assert/strict';
import { evolveFailpoints } from '#protocols/evolve/phases.js';
import { waitUntil } from '../e2e/wait-until.js';
import { Choices } from './choices.js';
import { dataOf } from './combinations/dimensions.js';
import { deadlineMs, Runner } from './combinations/runner.js';
import { RestoreSteps } from './restore-steps.js';
import { advisedStages } from './used-folder.js';

/** The refusals that a user can meet on this way. Each must leave everything as it was. */
const refusedStart = /the existing data .*was written with/;
const refusedRun =
  /has customers' data of its own|This stage shows old data|only to later stages|cannot move/;

type Action = 'up' | 'advice' | 'delete-old' | 'evolve' | 'failover' | 'kill' | 'backup' | 'restore';

interface Outline {
  /** The seed chooses the first stage among these. */
  readonly stages: readonly number[];
  /** The seed chooses each action that is undefined, and the details of all actions. */
  readonly actions: readonly (Action | undefined)[];
}

class Sequence {
  private readonly restores: RestoreSteps;

  constructor(
    private readonly runner: Runner,
    private readonly choices: Choices,
  ) {
    this.restores = new RestoreSteps(runner, choices);
  }

  async play({ stages, actions }: Outline): Promise<void> {
    const { runner, choices } = this;
    await this.up(choices.pick(stages));
    for (const given of actions) {
      await this.check();
      const action = given ?? this.drawAction();
      if (action === 'evolve') await this.evolve();
      else if (action === 'failover') await this.failOver();
      else if (action === 'kill') await this.kill();
      else if (action === 'backup') await this.restores.backUp();
      else if (action === 'restore') await this.restores.restore();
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

  private drawAction(): Action {
    const { stage } = this.runner;
    const weights: Record<Action, number> = {
      up: 1,
      advice: 1,
      'delete-old': 1,
      evolve: stage < 10 && !this.isReadOnly ? 4 : 1,
      failover: stage >= 5 ? 2 : 0,
      kill: 1,
      backup: 2,
      restore: 4,
    };
    return this.choices.pick(
      Object.entries(weights).flatMap(([action, weight]) => Array(weight).fill(action)),
    );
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
    await this.restores.check();
  }

  private async failOver(): Promise<void> {
    const { folder } = this.runner;
    const primary = this.choices.pick(folder.primaries);
    const cluster = primary.startsWith('postgres') ? '' : `--cluster ${primary.split('-postgres')[0]}`;
    assert.equal((await folder.tristate(`database failover ${cluster}`)).exitCode, 0);
    const isComplete = async () => (await folder.tristate('status')).exitCode === 0 || undefined;
    await waitUntil('the clone of the former primary', deadlineMs, isComplete);
  }

  /** The processes outlive their launcher. Half of the time, a restore is the next command. */
  private async kill(): Promise<void> {
    const { runner } = this;
    const restores = this.choices.chance(0.5);
    if (restores) await this.restores.backUp();
    process.kill(runner.folder.run!.launcher.pid, 'SIGKILL');
    await waitUntil(
      'the end of the launcher',
      deadlineMs,
      () => runner.folder.stage === undefined || undefined,
    );
    await (restores ? this.restores.restore() : runner.restart());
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

export function playSequence(seed: number, outline: Outline, repeatCommand: string): Promise<void> {
  return Runner.play(repeatCommand, async (runner) => {
    await new Sequence(runner, new Choices(seed)).play(outline);
    console.info(`seed ${seed}${runner.folder.transcript.match(/\n(\$ (?!.* aside )|\(SIG).*/g)?.join('')}`);
  });
}
