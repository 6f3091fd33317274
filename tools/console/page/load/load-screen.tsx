import { useSignal } from '@preact/signals';
import type { RunKind } from '#contract/console/run-kinds.js';
import type { RunState } from '#contract/console/runs.js';
import { Steps } from '../labs/steps.js';
import { Verdicts } from '../labs/verdicts.js';
import { Bars } from '../parts/bars.js';
import { OutcomeMark } from '../parts/outcome-mark.js';
import { TimeColumns } from '../parts/time-columns.js';
import { EarlierRuns } from '../runs/earlier-runs.js';
import { RunControls } from '../runs/run-controls.js';
import { kinds, kindsProblem, latestRunOf, runOf } from '../runs/run-store.js';
import { count, translations } from '../shell/language.js';
import { describeProblem } from '../shell/problem-texts.js';
import { LatencyChart } from './latency-chart.js';
import { readLoad, type LoadFigures } from '../labs/load/load-figures.js';
import { loadTexts } from '../labs/load/load-texts.js';
import { describeReason } from '../labs/load/reason-texts.js';
import { SecondsTable } from '../labs/load/seconds-table.js';

const texts = translations(
  {
    loading: 'Loading …',
    chart: 'Latency by second: p99 and p50, on a logarithmic scale',
    columns: 'Requests by outcome, for each second',
    earlier: 'compared run',
    perSecond: 'responses/s',
    outcomes: { success: 'success', failure: 'failure', timeout: 'timeout' },
    servedBy: 'Served by',
    kept: 'schedule kept',
    missed: (percent: string) => `only ${percent} of the schedule sent`,
    states: { fault: '', down: 'down', silent: 'silent', responding: '' },
  },
  {
    loading: '加载中……',
    chart: '每秒延迟：p99 和 p50，对数刻度',
    columns: '每秒请求的结果',
    earlier: '对比的运行',
    perSecond: '响应/秒',
    outcomes: { success: '成功', failure: '失败', timeout: '超时' },
    servedBy: '处理者',
    kept: '按计划发送',
    missed: (percent: string) => `仅发出计划的 ${percent}`,
    states: { fault: '', down: '停止', silent: '无响应', responding: '' },
  },
);

const outcomes = ['success', 'failure', 'timeout'] as const;

export function Screen() {
  const kind = kinds.value?.find(({ id }) => id === 'load');
  if (kind !== undefined) return <Load kind={kind} />;
  return (
    <p class="muted">
      {kindsProblem.value === undefined ? texts().loading : describeProblem(kindsProblem.value)}
    </p>
  );
}

function Load({ kind }: { readonly kind: RunKind }) {
  const names = loadTexts();
  const run = latestRunOf('load');
  const beside = useSignal<string | undefined>(undefined);
  const figures = readLoad(run?.events ?? []);
  const other = readLoad(runOf(beside.value)?.events ?? []);
  return (
    <div class="lab">
      <header>
        <h1>{names.question}</h1>
        <p class="muted">{names.explanation}</p>
      </header>
      <RunControls kind={kind} names={names} />
      {run?.state === 'running' && figures.seconds.length === 0 && (
        <Steps codes={kind.steps} run={run} texts={names.steps} />
      )}
      <div class="load">
        <Charts run={run} figures={figures} other={other} />
        <Totals figures={figures} isRunning={run?.state === 'running'} />
      </div>
      {run !== undefined && <Verdicts run={run} texts={names.verdicts} />}
      <EarlierRuns kind={kind} latest={run} beside={beside} />
      {figures.seconds.length > 0 && <SecondsTable seconds={figures.seconds} />}
    </div>
  );
}

interface ChartsProps {
  readonly run: RunState | undefined;
  readonly figures: LoadFigures;
  readonly other: LoadFigures;
}

/** Latencies and outcomes on one time axis, with the faults and dead processes of the same time. */
function Charts({ run, figures: { seconds }, other }: ChartsProps) {
  const t = texts();
  const { duration = 10 } = (run?.events[0]?.['params'] ?? {}) as { duration?: number };
  const length = Math.max(Math.ceil(duration), other.seconds.length);
  const max = Math.max(...seconds.map((second) => second?.due ?? 0));
  return (
    <section class="load-charts">
      <p class="legend">
        <span class="line-p99">p99</span> <span class="line-p50">p50</span>
        {other.seconds.length > 0 && <span class="line-other">{t.earlier}</span>}
      </p>
      <LatencyChart seconds={seconds} other={other.seconds} length={length} label={t.chart} />
      <TimeColumns
        columns={seconds.map((second) =>
          outcomes.map((outcome) => [outcome, second?.outcomes[outcome] ?? 0] as const),
        )}
        max={max}
        width={length}
        label={t.columns}
      />
      <ul class="changes">
        {run?.changes?.map(({ atMs, what, state }) => (
          <li key={`${what} ${atMs}`} style={{ left: `${(100 * atMs) / (length * 1_000)}%` }}>
            {what} {t.states[state]}
          </li>
        ))}
      </ul>
    </section>
  );
}

const shownInstances = 8;
const shownReasons = 4;

interface TotalsProps {
  readonly figures: LoadFigures;
  readonly isRunning: boolean;
}

function Totals({ figures, isRunning }: TotalsProps) {
  const t = texts();
  const { seconds, shares, sentShare } = figures;
  const latest = seconds.findLast((second) => second !== undefined);
  return (
    <section class="totals">
      {latest !== undefined && (
        <p class="rate">
          <b>{count(latest.count)}</b> {t.perSecond}
        </p>
      )}
      <ul class="counts">
        {outcomes.map((outcome) => (
          <li key={outcome} data-outcome={outcome}>
            <OutcomeMark outcome={outcome} /> <b>{count(figures.outcomes[outcome])}</b> {t.outcomes[outcome]}
          </li>
        ))}
      </ul>
      <ul class="reasons muted">
        {figures.reasons.slice(0, shownReasons).map((reason) => (
          <li key={reason[0]}>{describeReason(reason)}</li>
        ))}
      </ul>
      {/* A finished run has a verdict about it. */}
      {isRunning && seconds.length > 0 && (
        <p>{sentShare >= 0.99 ? `✓ ${t.kept}` : `✗ ${t.missed(`${Math.floor(100 * sentShare)} %`)}`}</p>
      )}
      {shares.length > 0 && (
        <>
          <h2>{t.servedBy}</h2>
          <Bars
            bars={shares.slice(0, shownInstances).map(([name, share]) => ({
              label: name,
              value: share,
              text: `${Math.round(100 * share)} %`,
            }))}
          />
        </>
      )}
    </section>
  );
}
