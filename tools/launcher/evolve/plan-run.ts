import { Failure } from '#client/failure.js';
import type { EvolveRequest } from '#contract/evolve.js';
import { shopValues, type ShopValuesOptions } from '../shop-values.js';
import { stateArgument } from '../state-folder.js';
import type { ChosenValues } from '../topology.js';
import { noOwnValues } from '../values/own-values.js';
import { planSteps, type PlannedStep } from './plan-steps.js';
import { recoverOptions } from './restore-state.js';
import { planStageState, valuesInForce, type StageState } from './stage-state.js';
import { describeReplaced, setOptionsOf, valuesOnTheWay } from './stage-values.js';

export interface PlannedRun {
  readonly steps: readonly PlannedStep[];
  /** The state of the current stage, and then the state after each step. */
  readonly states: readonly StageState[];
  readonly notices: string[];
}

interface RunOptions extends ShopValuesOptions {
  /** The path of the state folder, for commands in messages. */
  readonly state: string;
  /** As in `ShopSite`. */
  readonly runOptions?: string;
}

/** Needs no running shop, and changes nothing. @throws Failure if a stage on the way cannot have the given values */
export function planRun(current: StageState, options: RunOptions, request: EvolveRequest): PlannedRun {
  const { to, method = 'live', own: ahead = noOwnValues } = request;
  const choose = (stage: number): ChosenValues => valuesOnTheWay(options, ahead, stage, to);
  // A mistake in the given values is reported for the stage that they describe.
  const ofTarget =
    ahead.sources.length === 0 ? [] : choose(to).notices.filter((one) => !/^Stage \d+ replaces/.test(one));
  const command = {
    at: stateArgument(options.state),
    runOptions: options.runOptions,
    options: ` --to ${to}${setOptionsOf(ahead.values)}`,
  };
  const steps = planSteps(current.values, to, method, (stage) => choose(stage).values, command);
  const states = [current];
  for (const step of steps) states.push(planStageState(states.at(-1) ?? current, step, ahead.values));
  const replaced = describeReplaced(valuesInForce(current), steps, options.own ?? noOwnValues, ahead);
  return { steps, states, notices: [...replaced, ...ofTarget] };
}

/**
 * The processes of a crashed launcher keep selling, and a restart ends them. So the request is checked first.
 * @throws Failure if the recorded stage cannot start, or cannot evolve as requested
 */
export function checkBeforeRestart(restart: RunOptions, request: EvolveRequest | undefined): void {
  const { options } = recoverOptions(restart, restart.state);
  const { values } = shopValues(options);
  if (request === undefined) return;
  const { number } = values.stage;
  if (request.to < number)
    throw new Failure(
      `\`evolve\` was interrupted at stage ${number}, and evolves only to later stages. To start the shop at that stage:\n` +
        `  npx tristate evolve${stateArgument(restart.state)} --to ${number}`,
    );
  planRun({ values, clusters: {} }, options, request);
}
