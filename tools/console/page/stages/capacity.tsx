import type { JSX } from 'preact';
import type { CapacityCell, CapacityRow } from '#contract/console/evolution.js';
import { customersOf, drawCapacities, drawMachines, drawStep, stepTo } from '#pictures/capacity.js';
import { formatFigure, formatRange } from '#pictures/figure-text.js';
import { Dialog } from '../parts/dialog.js';
import { Picture } from '../parts/picture.js';
import { setParameters } from '../shell/address.js';
import { count } from '../shell/language.js';
import { Link } from '../shell/link.js';
import { texts } from './capacity-texts.js';
import { texts as matrixTexts } from './matrix-texts.js';

interface CellProps {
  readonly row: CapacityRow;
  readonly cell: CapacityCell;
}

interface RowsProps {
  readonly row: CapacityRow;
  readonly stages: readonly number[];
  readonly focus: number;
}

function describeStep({ row, cell }: CellProps): string {
  if (cell.doubts.length > 0) return '?';
  const step = stepTo(row, cell);
  return step?.kind === 'same' ? texts().noGain : (step?.percent ?? '');
}

/** The leading rows of the matrix. */
export function CapacityRows({ row, stages, focus }: RowsProps): JSX.Element {
  const t = texts();
  const cells = stages.map((stage) => ({ stage, cell: row.cells.find((one) => one.stage === stage) }));
  const textRow = (title: string, textOf: (cell: CapacityCell) => string, name: string): JSX.Element => (
    <tr class={name}>
      <th scope="row">{title}</th>
      {cells.map(({ stage, cell }) => (
        <td key={stage} data-stage={stage}>
          {cell === undefined ? '–' : textOf(cell)}
        </td>
      ))}
    </tr>
  );
  return (
    <tbody class="capacity">
      <tr>
        <th scope="row">
          {t.capacity} <small>{t.measure}</small>
        </th>
        {cells.map(({ stage, cell }) => {
          const classes = ['rate', cell && stepTo(row, cell)?.kind, stage === focus && 'focus'];
          return (
            <td key={stage} data-stage={stage} class={classes.filter(Boolean).join(' ')}>
              {cell && (
                <button
                  type="button"
                  data-capacity={stage}
                  onClick={() => setParameters({ cell: `capacity-${stage}` })}
                >
                  <Picture shape={drawStep(row, cell)} />
                  <span>{formatFigure(cell.rate.median, 'per-second')}</span>
                  <small>{describeStep({ row, cell }) || '\u00a0'}</small>
                </button>
              )}
            </td>
          );
        })}
      </tr>
      {textRow(t.customers, (cell) => count(customersOf(cell)), 'customers')}
      {textRow(t.bottleneck, ({ limiter }) => t.limiter(limiter), 'limiters')}
    </tbody>
  );
}

/** How many customers a stage carries, in one line. */
export function CapacityLine({ row, cell }: CellProps): JSX.Element {
  const t = texts();
  const step = describeStep({ row, cell });
  return (
    <p>
      <b class={stepTo(row, cell)?.kind === 'gain' ? 'rating cured' : 'rating good'}>
        {step === '' ? t.capacity : `${t.capacity}: ${step}`}
      </b>{' '}
      {t.carries(count(customersOf(cell)), t.limiter(cell.limiter))}
    </p>
  );
}

/** The capacity of a stage beside those of the others, and the machines that limit it. */
export function CapacityRun({ row, cell, close }: CellProps & { readonly close: () => void }): JSX.Element {
  const [t, common] = [texts(), matrixTexts()];
  const { stage, rate, limiter, isStandIn, doubts } = cell;
  return (
    <Dialog title={common.runOf(stage, t.capacity)} close={close}>
      <div class="cell-run">
        <p>
          <b>{formatFigure(rate.median, 'per-second')}</b>
          <span class="muted">{formatRange(rate, 'per-second')}</span> ·{' '}
          {t.carries(count(customersOf(cell)), t.limiter(limiter))}
        </p>
        {limiter === 'computer' && <p>{t.computer}</p>}
        {doubts.length > 0 && <p>{common.doubtful}</p>}
        <Picture shape={drawCapacities(row, stage, common.atEachStage(t.capacity))} />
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
