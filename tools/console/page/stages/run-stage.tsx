import { useSignal } from '@preact/signals';
import type { StagePlan } from '#contract/console/stage-plans.js';
import { startGrowth } from './grow/start-growth.js';
import { texts as growTexts } from './grow/texts.js';
import { hasRecording } from './grow/use-scene.js';
import { Command } from '../parts/command.js';
import { navigate } from '../shell/address.js';
import { Link } from '../shell/link.js';
import { ApiError, call } from '../shell/api.js';
import { activeRun, shop, stageSwitch } from '../shell/live.js';
import { describeProblem } from '../shell/problem-texts.js';
import { isOperator } from '../shell/session.js';
import { planOf } from './chosen-stage.js';
import { texts } from './texts.js';
import { isExported } from '../shell/exported.js';

/** Evolves the running shop to a stage, or starts the stage in its place, where the console can. */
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
  const canGrow = obstacle === undefined && plan.number > (shop.value?.stage ?? Infinity);
  const grow = (): void => {
    void startGrowth(plan.number);
    navigate(`/grow/${plan.number}`);
  };
  return (
    <div class="run-stage">
      {canGrow ? (
        <button type="button" class="primary" disabled={isSwitching} onClick={grow}>
          {growTexts().grow(plan.number)}
        </button>
      ) : (
        hasRecording(plan.number) && <Link to={`/grow/${plan.number}?recording`}>{t.recordedStep}</Link>
      )}
      <button
        type="button"
        class={canGrow ? undefined : 'primary'}
        hidden={isExported}
        disabled={obstacle !== undefined || isSwitching}
        onClick={() => void start()}
      >
        {t.run(plan.number)}
      </button>
      <Command text={commandFor(plan)} />
      {!isExported && <p class="muted">{problem.value ?? obstacle ?? describeData(plan)}</p>}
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
  const data = from.databases.join() === to.databases.join() ? t.sameData : t.otherData(from.number);
  return t.closes + data;
}
