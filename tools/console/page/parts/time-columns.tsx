/** Outcomes have their colours; all other series are ink, or a shade. */
export type Tone = 'success' | 'failure' | 'timeout' | 'ink' | 'shade';

/** Segments of one interval of time, from the bottom to the top. */
export type Column = ReadonlyArray<readonly [Tone, number]>;

export interface ColumnsProps {
  readonly columns: readonly Column[];
  /** The value at full height. */
  readonly max: number;
  /** Number of columns that fill the width. */
  readonly width: number;
  readonly label: string;
}

const height = 100;

/** A column for each interval of time. */
export function TimeColumns({ columns, max, width, label }: ColumnsProps) {
  return (
    <svg
      class="time-columns"
      viewBox={`0 0 ${Math.max(width, columns.length)} ${height}`}
      preserveAspectRatio="none"
      role="img"
      aria-label={label}
    >
      {columns.map((column, index) => {
        let top = height;
        return column.map(([tone, value]) => {
          const share = (value / (max || 1)) * height;
          top -= share;
          return share > 0 && <rect class={tone} x={index + 0.08} width={0.84} y={top} height={share} />;
        });
      })}
    </svg>
  );
}
