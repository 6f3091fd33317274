import { useSignal } from '@preact/signals';
import type { JSX } from 'preact';
import type { MatrixRow, MatrixRun } from '#contract/console/evolution.js';
import { formatFigure } from '#rendering/figure-text.js';
import { drawRow } from '#rendering/matrix.js';
import { listTrialWarnings } from '#rendering/warning-text.js';
import { reportWords } from '../experiments/report-words.js';
import { TimeSeriesPlots, Warnings } from '../experiments/trial.js';
import { Dialog } from '../parts/dialog.js';
import { Picture } from '../parts/picture.js';
import { call } from '../shell/api.js';
import { Link } from '../shell/link.js';
import { describeProblem } from '../shell/problem-texts.js';
import { texts, textsOf } from './matrix-texts.js';
import { useLoad } from '../shell/loading.js';

interface CellRunProps {
  readonly row: MatrixRow;
  /** Of the cell in its row. */
  readonly index: number;
  readonly close: () => void;
}

const mbPerGb = 1_024;

function describeOrigin({ recordedAt, machine, version }: MatrixRow): string {
  return texts().recorded(
    recordedAt.slice(0, 10),
    machine.cores,
    Math.round(machine.memoryMb / mbPerGb),
    version,
  );
}

/** The figure of a cell beside those of the other stages, and its recorded run in the scales of the whole row. */
export function CellRun({ row, index, close }: CellRunProps): JSX.Element {
  const t = texts();
  const runs = useSignal<readonly MatrixRun[]>([]);
  const problem = useLoad(async () => {
    runs.value = await call<readonly MatrixRun[]>('GET', `/api/stages/recording/${row.experiment}`);
  });
  const { stage = 0, value = null } = row.cells[index] ?? {};
  const before = row.cells[index - 1];
  const { pressure, measure } = textsOf(row);
  const run = runs.value.find((one) => one.stage === stage);
  return (
    <Dialog title={t.runOf(stage, pressure)} close={close}>
      <div class="cell-run">
        <p>
          <b>{formatFigure(value, row.unit)}</b> {measure}{' '}
          <span class="muted">{before && t.before(before.stage, formatFigure(before.value, row.unit))}</span>
        </p>
        <Picture shape={drawRow(row, stage, t.atEachStage(measure))} />
        <p class="muted">
          {t.atEachStage(measure)} ·{' '}
          {row.limit === undefined ? t.lowerIsBetter : t.limit(formatFigure(row.limit, row.unit))}
        </p>
        {run === undefined ? (
          <p class="muted">{problem.value === undefined ? '…' : describeProblem(problem.value)}</p>
        ) : (
          <>
            <Warnings texts={listTrialWarnings(run, reportWords().warnings)} />
            <p class="muted requests">{t.requests}</p>
            <TimeSeriesPlots series={run.course} compared={runs.value.map(({ course }) => course)} />
          </>
        )}
        <p class="muted hint">{describeOrigin(row)}</p>
        <Link to={`/experiments/${row.experiment}`}>{t.experiment}</Link>
      </div>
    </Dialog>
  );
}
