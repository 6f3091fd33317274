import { Failure } from '#client/failure.js';
import type { EvolveRequest } from '#contract/evolve.js';
import { shopValues, type ShopValuesOptions } from '../servers/shop-values.js';
import { stateArgument } from '../state/state-folder.js';
import type { ChosenValues } from '../plan/topology.js';
import { noOwnValues } from '../plan/values/own-values.js';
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
  /** The options of `up` that are not chart values, for commands in messages, for example ` --port 9000 --detach`. */
  readonly runOptions?: string;
}

/**
 * Plans the steps of a run and the state after each step. It needs no running shop, and changes nothing.
 * @throws Failure if the given values are invalid for one of the stages that the run passes through
 */
export function planRun(current: StageState, options: RunOptions, request: EvolveRequest): PlannedRun {
  const { to, method = 'live', own: ahead = noOwnValues } = request;
  const choose = (stage: number): ChosenValues => valuesOnTheWay(options, ahead, stage, to);
  // Check the given values against the target stage first, so that an error refers to the stage that they are meant
  // for.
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
 * Validates a request before the shop is restarted. The processes of a crashed launcher still serve traffic, and the
 * restart stops them, so an invalid request must fail before the restart.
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
