import { Fragment, type JSX } from 'preact';
import type { CapacityCell, CapacityRow } from '#contract/console/evolution.js';
import { drawCapacities, drawMachines, drawStep, idOf, spreadOf, stepTo } from '#pictures/capacity.js';
import { formatFigure, formatRange } from '#pictures/figure-text.js';
import { Dialog } from '../parts/dialog.js';
import { Picture } from '../parts/picture.js';
import { setParameters } from '../shell/address.js';
import { Link } from '../shell/link.js';
import { texts } from './capacity-texts.js';
import { texts as matrixTexts } from './matrix-texts.js';

interface CellProps {
  readonly row: CapacityRow;
  readonly cell: CapacityCell;
}

interface RowsProps {
  readonly rows: readonly CapacityRow[];
  readonly stages: readonly number[];
  readonly focus: number;
}

export function describeStep({ row, cell }: CellProps): string {
  if (cell.doubts.length > 0) return '?';
  const step = stepTo(row, cell);
  return step?.kind === 'same' ? texts().same : (step?.percent ?? '');
}

/** The leading rows of the matrix. */
export function CapacityRows({ rows, stages, focus }: RowsProps): JSX.Element {
  const t = texts();
  const cellsOf = (row: CapacityRow | undefined, show: (cell: CapacityCell) => JSX.Element): JSX.Element[] =>
    stages.map((stage) => {
      const cell = row?.cells.find((one) => one.stage === stage);
      return <Fragment key={stage}>{cell ? show(cell) : <td data-stage={stage}>–</td>}</Fragment>;
    });
  return (
    <tbody class="capacity">
      {rows.map((row) => (
        <Fragment key={idOf(row)}>
          <tr>
            <th scope="row">
              {t.rows[idOf(row)]} <small>{t.measure[idOf(row)]}</small>
            </th>
            {cellsOf(row, (cell) => (
              <RateCell row={row} cell={cell} hasFocus={cell.stage === focus} />
            ))}
          </tr>
          <tr class="limiters">
            <th scope="row">{t.bottleneck}</th>
            {cellsOf(row, ({ stage, limiter }) => (
              <td data-stage={stage}>{t.limiter(limiter)}</td>
            ))}
          </tr>
        </Fragment>
      ))}
      <tr class="cores">
        <th scope="row">
          {t.cores} <small>{t.coresMeasure}</small>
        </th>
        {cellsOf(rows[0], ({ stage, cores, clusters }) => (
          <td data-stage={stage}>
            {cores.toFixed(1)}
            {clusters > 1 && <small>{t.clusters(clusters)}</small>}
          </td>
        ))}
      </tr>
    </tbody>
  );
}

function RateCell({ row, cell, hasFocus }: CellProps & { readonly hasFocus: boolean }): JSX.Element {
  const classes = ['rate', stepTo(row, cell)?.kind, hasFocus && 'focus'];
  const id = `${idOf(row)}-${cell.stage}`;
  return (
    <td data-stage={cell.stage} class={classes.filter(Boolean).join(' ')}>
      <button type="button" data-capacity={id} onClick={() => setParameters({ cell: id })}>
        <Picture shape={drawStep(row, cell)} />
        <span>{formatFigure(cell.rate.median, 'per-second')}</span>
        <small>{describeStep({ row, cell }) || '\u00a0'}</small>
      </button>
    </td>
  );
}

/** The capacity of a stage under one workload, in one line. */
export function CapacityLine({ row, cell }: CellProps): JSX.Element {
  const t = texts();
  const [title, step] = [t.rows[idOf(row)], describeStep({ row, cell })];
  return (
    <p>
      <b class={stepTo(row, cell)?.kind === 'gain' ? 'rating cured' : 'rating good'}>
        {step === '' ? title : `${title}: ${step}`}
      </b>{' '}
      {formatFigure(cell.rate.median, 'per-second')} · {t.carries(cell.cores, t.limiter(cell.limiter))}
    </p>
  );
}

/** The capacity of a stage beside those of the others, and the machines that limit it. */
export function CapacityRun({ row, cell, close }: CellProps & { readonly close: () => void }): JSX.Element {
  const [t, common] = [texts(), matrixTexts()];
  const { stage, rate, limiter, isStandIn, doubts } = cell;
  return (
    <Dialog title={common.runOf(stage, t.rows[idOf(row)])} close={close}>
      <div class="cell-run">
        <p>
          <b>{formatFigure(rate.median, 'per-second')}</b>
          <span class="muted">{formatRange(spreadOf(cell), 'per-second')}</span> ·{' '}
          {t.carries(cell.cores, t.limiter(limiter))}
        </p>
        {limiter === 'computer' && <p>{t.computer}</p>}
        {doubts.length > 0 && <p>{common.doubtful}</p>}
        <Picture shape={drawCapacities(row, stage, common.atEachStage(t.rows[idOf(row)]))} />
        <p class="muted">{t.machines}</p>
        <Picture shape={drawMachines(cell, t.machines)} />
        <p class="muted requests">
          {t.workload(row.workload)} {isStandIn && t.standIn}
        </p>
        <Link to={`/experiments/${row.experiment}`}>{t.experiment}</Link>
      </div>
    </Dialog>
  );
}
