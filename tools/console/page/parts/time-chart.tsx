import { count, duration } from '../shell/language.js';
import { TimeColumns, type ColumnsProps } from './time-columns.js';

interface ChartProps extends ColumnsProps {
  /** Time of one column. */
  readonly columnMs: number;
  /** The value at full height with its unit. Default: the number alone. */
  readonly maxText?: string;
}

/** Columns over time, with a scale on both axes. */
export function TimeChart({ columnMs, maxText, ...props }: ChartProps) {
  const { columns, width, max } = props;
  return (
    <div class="time-chart">
      <p class="levels">
        <span>{maxText ?? count(max)}</span> <span>0</span>
      </p>
      <TimeColumns {...props} />
      <p class="times">
        <span>0 s</span> <span>{duration(Math.max(width, columns.length) * columnMs)}</span>
      </p>
    </div>
  );
}
