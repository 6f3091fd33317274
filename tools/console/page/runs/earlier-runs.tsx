import type { Signal } from '@preact/signals';
import { argumentsOf } from '#contract/console/run-arguments.js';
import type { RunKind } from '#contract/console/run-kinds.js';
import type { RunSummary } from '#contract/console/runs.js';
import { language, translations } from '../shell/language.js';
import { isActive } from '../shell/live.js';
import { summaries } from './run-store.js';

const texts = translations(
  {
    running: 'This run',
    recorded: 'Recorded',
    stage: (stage: number) => `stage ${stage}`,
    report: 'Report',
    compare: 'Compare with',
    none: 'no other run',
    states: { passed: 'passed', failed: 'failed', stopped: 'stopped', running: 'runs', stopping: 'heals' },
  },
  {
    running: '本次运行',
    recorded: '已录制',
    stage: (stage: number) => `阶段 ${stage}`,
    report: '报告',
    compare: '对比',
    none: '不对比',
    states: { passed: '通过', failed: '未通过', stopped: '已停止', running: '运行中', stopping: '恢复中' },
  },
);

interface EarlierRunsProps {
  readonly kind: RunKind;
  readonly latest: RunSummary | undefined;
  /** The run that is shown beside the latest one. */
  readonly beside: Signal<string | undefined>;
}

/** When the shown run took place, its report, and a choice of an earlier one to compare. */
export function EarlierRuns({ kind, latest, beside }: EarlierRunsProps) {
  if (latest === undefined) return null;
  const t = texts();
  const others = summaries.value.filter(
    (run) => run.kind === kind.id && run.id !== latest.id && !isActive(run),
  );
  return (
    <footer class="earlier-runs">
      <span class="muted">
        {isActive(latest) ? t.running : t.recorded} {describe(kind, latest)}
      </span>
      {latest.hasReport && (
        <a href={`/api/runs/${latest.id}/report`} target="_blank" rel="noreferrer">
          {t.report} ↗
        </a>
      )}
      {others.length > 0 && (
        <label>
          {t.compare}
          <select
            value={beside.value ?? ''}
            onChange={(event) => (beside.value = event.currentTarget.value || undefined)}
          >
            <option value="">{t.none}</option>
            {others.map((run) => (
              <option key={run.id} value={run.id}>
                {describe(kind, run)}
              </option>
            ))}
          </select>
        </label>
      )}
    </footer>
  );
}

/** `17 Dec 2026, 14:05, stage 10, passed, --seconds 3` */
function describe(kind: RunKind, { startedAtMs, stage, state, parameters }: RunSummary): string {
  const t = texts();
  const time = new Date(startedAtMs).toLocaleString(language.value === 'zh' ? 'zh-CN' : 'en-GB', {
    dateStyle: 'medium',
    timeStyle: 'short',
  });
  const parts = [time, stage === undefined ? '' : t.stage(stage), t.states[state]];
  parts.push(argumentsOf(kind, parameters).join(' '));
  return parts.filter((part) => part !== '').join(', ');
}
