import { useSignal } from '@preact/signals';
import type { StagePlan } from '#contract/console/stage-plans.js';
import { Command } from '../parts/command.js';
import { ApiError, call } from '../shell/api.js';
import { activeRun, shop, stageSwitch } from '../shell/live.js';
import { describeProblem } from '../shell/problem-texts.js';
import { isOperator } from '../shell/session.js';
import { planOf } from './chosen-stage.js';
import { texts } from './texts.js';

/** Starts a stage in place of the running one, where the console can. */
export function RunStage({ plan }: { readonly plan: StagePlan }) {
  const t = texts();
  const problem = useSignal<string | undefined>(undefined);
  const change = stageSwitch.value;
  const isSwitching = change?.state === 'stopping' || change?.state === 'starting';
  const obstacle = obstacleTo(plan);
  const start = async (): Promise<void> => {
    problem.value = undefined;
    try {
      await call('POST', '/api/stages', { stage: plan.number });
    } catch (error) {
      if (!(error instanceof ApiError)) throw error;
      problem.value = describeProblem(error.code);
    }
  };
  return (
    <div class="run-stage">
      <button
        type="button"
        class="primary"
        disabled={obstacle !== undefined || isSwitching}
        onClick={() => void start()}
      >
        {t.run(plan.number)}
      </button>
      <Command text={commandFor(plan)} />
      <p class="muted">{problem.value ?? obstacle ?? describeData(plan)}</p>
    </div>
  );
}

/** The reason why the button is disabled. */
function obstacleTo({ number }: StagePlan): string | undefined {
  const t = texts();
  const { stage, where, can } = shop.value ?? {};
  if (stage === number) return t.runs;
  if (where === 'compose') return t.composeOnly;
  if (can?.includes('switch-stage') !== true) return t.notHere;
  if (!isOperator.value) return t.operatorOnly;
  return activeRun.value && describeProblem('run-in-progress');
}

function commandFor({ number, name }: StagePlan): string {
  if (shop.value?.where !== 'chart') return `npx tristate up --stage ${number}`;
  const file = `charts/tristate/stages/${String(number).padStart(2, '0')}-${name}.yaml`;
  return `helm upgrade shop charts/tristate --reset-values --values ${file}`;
}

/** Accounts and orders stay if both stages have the same databases. */
function describeData(to: StagePlan): string {
  const t = texts();
  const from = planOf(shop.value?.stage ?? 0);
  if (from === undefined) return t.noShop;
  return from.databases.join() === to.databases.join() ? t.sameData : t.otherData(from.number);
}
