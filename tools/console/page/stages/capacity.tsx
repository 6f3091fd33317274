import type { JSX } from 'preact';
import type { CapacityCell, CapacityRow } from '#contract/console/evolution.js';
import { drawMachines, idOf, keyOf, stepsOf } from '#pictures/capacity.js';
import { formatFigure } from '#pictures/figure-text.js';
import { describeStep, drawLadder, nameStep } from '#pictures/ladder.js';
import { shape } from '#pictures/shape.js';
import { Dialog } from '../parts/dialog.js';
import { Picture } from '../parts/picture.js';
import { parameter, setParameters } from '../shell/address.js';
import { Link } from '../shell/link.js';
import { texts } from './capacity-texts.js';
import { texts as matrixTexts } from './matrix-texts.js';

interface RowsProps {
  readonly rows: readonly CapacityRow[];
}

const cellIdOf = (row: CapacityRow, cell: CapacityCell): string => `${idOf(row)}-${keyOf(cell)}`;
const rateOf = ({ rate }: CapacityCell): string => formatFigure(rate.median, 'per-second');

/**
 * The table of the measured capacity of each stage and variant. In the URL, `?cell=sale-8` opens the details of one
 * measurement, and `?rows=capacity` shows only the browsing workload.
 */
export function Ladder({ rows }: RowsProps): JSX.Element {
  const table = drawLadder(
    rows,
    (row, cell) => shape('button', { type: 'button', 'data-capacity': cellIdOf(row, cell) }),
    texts(),
  );
  // The table is built from `Shape` objects, which cannot have event handlers, so the enclosing div handles the clicks.
  const open = ({ target }: MouseEvent): void => {
    const cell = (target as HTMLElement).dataset['capacity'];
    if (cell !== undefined) setParameters({ cell });
  };
  return (
    <div class="matrix-frame" data-rows={parameter('rows')} onClick={open}>
      <Picture shape={table} />
      {rows.map((row) => {
        const cell = stepsOf(row).find((one) => cellIdOf(row, one) === parameter('cell'));
        return cell && <CapacityRun key={idOf(row)} row={row} cell={cell} />;
      })}
    </div>
  );
}

/**
 * Shows the measured capacities of a stage, and the instances, clusters and cores with which they were measured. These
 * sizes can differ from those in the stage's architecture diagram.
 */
export function Measured({ rows, stage }: RowsProps & { readonly stage: number }): JSX.Element | null {
  const t = texts();
  const stepsAt = (row: CapacityRow): CapacityCell[] =>
    stepsOf(row).filter((step) => step.stage === stage && step.variant !== 'large-machine');
  const steps = rows.slice(0, 1).flatMap(stepsAt);
  if (steps[0] === undefined) return null;
  const figureOf = (row: CapacityRow, cell: CapacityCell): JSX.Element => (
    <span key={cellIdOf(row, cell)}>
      <b>
        {t.rows[idOf(row)]} {stage === 10 && idOf(row) === 'sale' && t.additions[keyOf(cell)]} {rateOf(cell)}
      </b>{' '}
      <span>{describeStep(row, cell, t)}</span>{' '}
      {steps.length === 1 && <span class="muted">{t.limitedBy(t.limiter(cell.limiter))}</span>}
    </span>
  );
  // A stage may have been measured with different numbers of database clusters. Each such layout gets a paragraph. The
  // `no-batching` variant shares the paragraph of its stage, and shows only the sale workload, because batching of
  // orders does not affect browsing.
  const layouts = steps.filter(({ variant }) => variant !== 'no-batching');
  return (
    <div class="measured">
      <p class="muted">{t.measuredWith(steps[0].instances)}</p>
      {layouts.map(({ clusters, cores }) => (
        <p key={clusters}>
          <span class="muted">{t.size(clusters, cores)}</span>
          {rows.map((row) =>
            stepsAt(row)
              .filter((cell) => cell.clusters === clusters && cellIdOf(row, cell) !== 'capacity-no-batching')
              .map((cell) => figureOf(row, cell)),
          )}
        </p>
      ))}
    </div>
  );
}

/** A dialog with the details of one capacity measurement: the rate of each repetition, and the busiest machines. */
function CapacityRun({ row, cell }: { readonly row: CapacityRow; readonly cell: CapacityCell }): JSX.Element {
  const [t, common] = [texts(), matrixTexts()];
  const { stage, rates, limiter, isStandIn, doubts } = cell;
  const title = common.runOf(stage, `${nameStep(row, cell, t)} · ${t.rows[idOf(row)]}`);
  return (
    <Dialog title={title} close={() => setParameters({ cell: undefined })}>
      <div class="cell-run">
        <p>
          <b>{rateOf(cell)}</b>
          <span class="muted">
            {t.eachShop} {rates.join(' · ')}
          </span>
        </p>
        <p>
          {t.measuredWith(cell.instances)} · {t.size(cell.clusters, cell.cores)}
        </p>
        {limiter === 'computer' && <p>{t.computer}</p>}
        {doubts.length > 0 && <p>{common.doubtful}</p>}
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
