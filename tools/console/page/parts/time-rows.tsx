import type { ComponentChildren } from 'preact';

/** Requests between two times, relative to the common start of all rows. */
export interface TimeCell {
  readonly fromMs: number;
  readonly untilMs: number;
  readonly succeeded: number;
  readonly failed: number;
}

export interface TimeRow {
  readonly title: ComponentChildren;
  readonly cells: readonly TimeCell[];
  readonly moments: ReadonlyArray<{ readonly atMs: number; readonly text: string }>;
  /** A time without a success. */
  readonly gap?: { readonly untilMs: number; readonly text: string };
  readonly result: ComponentChildren;
}

interface RowsProps {
  readonly rows: readonly TimeRow[];
  readonly fromMs: number;
  readonly untilMs: number;
}

/** Rows of cells on one time axis: an outage is a gap, and the gaps of all rows can be compared. */
export function TimeRows({ rows, fromMs, untilMs }: RowsProps) {
  const max = Math.max(1, ...rows.flatMap(({ cells }) => cells.map((cell) => cell.succeeded + cell.failed)));
  const percent = (ms: number): string => `${(100 * ms) / (untilMs - fromMs)}%`;
  return (
    <div class="time-rows">
      {rows.map(({ title, cells, moments, gap, result }, index) => (
        <section key={index}>
          <h2>{title}</h2>
          <div class="track">
            {moments
              .filter(({ atMs }) => atMs >= fromMs && atMs < untilMs)
              .map(({ atMs, text }) => (
                <span key={text} class="moment" style={{ left: percent(atMs - fromMs) }}>
                  {text}
                </span>
              ))}
            {cells
              .filter((cell) => cell.fromMs >= fromMs && cell.untilMs <= untilMs)
              .map((cell) => (
                <Cell
                  key={cell.fromMs}
                  cell={cell}
                  max={max}
                  left={percent(cell.fromMs - fromMs)}
                  width={percent(cell.untilMs - cell.fromMs)}
                />
              ))}
            {gap !== undefined && (
              <span
                class="gap"
                style={{ left: percent(-fromMs), width: percent(Math.min(gap.untilMs, untilMs)) }}
              >
                {gap.text}
              </span>
            )}
          </div>
          <p>{result}</p>
        </section>
      ))}
    </div>
  );
}

interface CellProps {
  readonly cell: TimeCell;
  readonly max: number;
  readonly left: string;
  readonly width: string;
}

function Cell({ cell: { succeeded, failed }, max, left, width }: CellProps) {
  const height = (count: number, min: number): string => `${min + ((100 - min) * count) / max}%`;
  return (
    <span class="cell" style={{ left, width }}>
      {succeeded > 0 && <span class="success" style={{ height: height(succeeded, 20) }} />}
      {failed > 0 && <span class="failure" style={{ height: height(failed, 0) }} />}
    </span>
  );
}
