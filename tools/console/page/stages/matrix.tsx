import type { JSX } from 'preact';
import { describeOtherwise, legendOf, stagesOf, tileAt, type ShownRow } from '#rendering/matrix.js';
import { navigate, parameter, setParameters } from '../shell/address.js';
import { Link } from '../shell/link.js';
import { CellRun } from './cell-run.js';
import { texts, textsOf } from './matrix-texts.js';
import { rowsOf, type Recording } from './recording.js';

interface MatrixProps {
  readonly recording: Recording;
  /** The stage whose column has a frame. */
  readonly focus: number;
}

/**
 * A table with a row for each load or fault scenario, and a column for each stage. In the URL, `?cell=searches-6` opens
 * the details of one result, and `?rows=searches` hides all rows below the row `searches`.
 */
export function Matrix({ recording, focus }: MatrixProps): JSX.Element {
  const rows = rowsOf(recording);
  const stages = stagesOf(rows);
  const t = texts();
  const [, id, stage] = /^(.+)-(\d+)$/.exec(parameter('cell') ?? '') ?? [];
  const opened = recording.matrix.find((row) => row.id === id);
  const index = opened?.cells.findIndex((cell) => cell.stage === Number(stage)) ?? -1;
  const lastShown = rows.findIndex((row) => row.id === parameter('rows'));
  const close = (): void => setParameters({ cell: undefined });
  return (
    <div class="matrix-frame">
      <p class="ratings">
        {legendOf(rows).map((state) => (
          <span key={state} class={`rating ${state}`}>
            {t.states[state]}
          </span>
        ))}
      </p>
      <table class="matrix">
        <thead>
          <tr>
            <th scope="col">{t.stage}</th>
            {stages.map((number) => (
              <th key={number} scope="col" class={number === focus ? 'focus' : undefined}>
                <Link to={`/stages/${number}`}>
                  <b>{number}</b> {t.stages[number - 1]}
                </Link>
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((row, place) => (
            <Row
              key={row.id}
              row={row}
              stages={stages}
              focus={focus}
              isHidden={lastShown >= 0 && place > lastShown}
            />
          ))}
        </tbody>
      </table>
      <p class="muted">{rows.flatMap((row) => textsOf(row).note ?? []).join(' ')}</p>
      {opened !== undefined && index >= 0 && <CellRun key={id} row={opened} index={index} close={close} />}
    </div>
  );
}

interface RowProps {
  readonly row: ShownRow;
  readonly stages: readonly number[];
  readonly focus: number;
  /** A hidden row keeps its space, so the table does not move when a talk reveals the row. */
  readonly isHidden: boolean;
}

function Row({ row, stages, focus, isHidden }: RowProps): JSX.Element {
  const { pressure, measure } = textsOf(row);
  return (
    <tr class={isHidden ? 'unrevealed' : undefined}>
      <th scope="row">
        {pressure} <small>{measure}</small>
      </th>
      {stages.map((stage) => (
        <Cell key={stage} row={row} stage={stage} hasFocus={stage === focus} />
      ))}
    </tr>
  );
}

interface CellProps {
  readonly row: ShownRow;
  readonly stage: number;
  readonly hasFocus: boolean;
}

function Cell({ row, stage, hasFocus }: CellProps): JSX.Element {
  const t = texts();
  const tile = tileAt(row, stage);
  const { state, figure, otherwise, sharePercent = 0 } = tile;
  const cell = `${row.id}-${stage}`;
  const compare = row.cells.find((one) => one.stage === stage)?.comparison;
  const open = (): void => (compare ? navigate(`/stages/all?compare=${compare}`) : setParameters({ cell }));
  const classes = [state, figure && 'figure', hasFocus && 'focus'].filter(Boolean);
  return (
    <td data-stage={stage} class={classes.join(' ')} style={`--share: ${sharePercent}%`}>
      {state !== 'unmeasured' && (
        <button type="button" data-cell={cell} title={t.states[state]} onClick={open}>
          {otherwise && <small>{describeOtherwise(tile)}</small>}
          {figure}
        </button>
      )}
    </td>
  );
}
