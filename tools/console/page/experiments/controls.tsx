import { useSignal } from '@preact/signals';
import type { JSX } from 'preact';
import type { ExperimentCheck, ExperimentFile } from '#contract/console/experiment-runs.js';
import type { RunSummary } from '#contract/console/runs.js';
import { Command } from '../parts/command.js';
import { OtherRun } from '../runs/other-run.js';
import { stopRun } from '../runs/run-store.js';
import { call, type ApiError } from '../shell/api.js';
import { activeRun, shop } from '../shell/live.js';
import { describeProblem } from '../shell/problem-texts.js';
import { isOperator } from '../shell/session.js';
import { texts } from './texts.js';
import { OriginalText } from '../parts/original-text.js';
import { language } from '../shell/language.js';

interface ControlsProps {
  readonly file: ExperimentFile;
  /** The run of this experiment that is in progress. */
  readonly active: RunSummary | undefined;
  readonly onCheck: (check: ExperimentCheck) => void;
  /** Absent while the text is the shipped one. */
  readonly reset: (() => void) | undefined;
}

/** Checks, starts and stops an experiment. A disabled button has its reason beside it. */
export function Controls({ file, active, onCheck, reset }: ControlsProps): JSX.Element {
  const t = texts();
  const isBusy = useSignal(false);
  const problem = useSignal<ApiError | undefined>(undefined);
  const act = (work: () => Promise<unknown>) => (): void => {
    problem.value = undefined;
    isBusy.value = true;
    void work()
      .catch((error: ApiError) => (problem.value = error))
      .finally(() => (isBusy.value = false));
  };
  const check = async (): Promise<boolean> => {
    const result = await call<ExperimentCheck>('POST', '/api/experiments/checks', file);
    onCheck(result);
    return 'valid' in result;
  };
  const start = async (): Promise<unknown> =>
    (await check()) &&
    call('POST', `/api/experiments/runs${language.value === 'zh' ? '?lang=zh' : ''}`, file);
  const canAct = isOperator.value && !isBusy.value;
  const other = active === undefined ? activeRun.value : undefined;
  return (
    <div class="set-up">
      {active === undefined ? (
        <button type="button" class="primary" disabled={!canAct || other !== undefined} onClick={act(start)}>
          {isBusy.value ? t.checking : t.run}
        </button>
      ) : (
        <button
          type="button"
          disabled={!canAct || active.state === 'stopping'}
          onClick={act(() => stopRun(active.id))}
        >
          {active.state === 'stopping' ? t.stopping : t.stop}
        </button>
      )}
      <button type="button" disabled={!canAct || active !== undefined} onClick={act(check)}>
        {t.check}
      </button>
      <div class="equivalent">
        <Command text={`npx tristate run ${file.name}${reset === undefined ? '' : '.yaml'}`} />
        {reset !== undefined && (
          <>
            <button type="button" class="quiet" onClick={() => save(file)}>
              {t.save}
            </button>
            <button type="button" class="quiet" disabled={active !== undefined} onClick={reset}>
              {t.reset}
            </button>
          </>
        )}
      </div>
      <p role="status">
        <Status problem={problem.value} other={other} />
      </p>
    </div>
  );
}

interface StatusProps {
  readonly problem: ApiError | undefined;
  readonly other: RunSummary | undefined;
}

/** Why the run cannot start, or else which shop it uses. */
function Status({ problem, other }: StatusProps): JSX.Element {
  const t = texts();
  if (problem !== undefined)
    return (
      <>
        {describeProblem(problem.code)} <OriginalText text={problem.detail} />
      </>
    );
  if (other !== undefined) return <OtherRun run={other} />;
  if (!isOperator.value) return <>{t.operator}</>;
  return <span class="muted">{shop.value?.where === 'local' ? t.ownShops : t.givenShop}</span>;
}

function save({ name, text }: ExperimentFile): void {
  const link = document.createElement('a');
  link.href = `data:application/yaml,${encodeURIComponent(text)}`;
  link.download = `${name}.yaml`;
  link.click();
}
