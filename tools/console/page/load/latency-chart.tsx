import { decadesOf, labelledSeconds, latencyPath, type Latency } from './latency-scale.js';
import type { LoadFigures } from '../labs/load/load-figures.js';

interface ChartProps {
  readonly seconds: LoadFigures['seconds'];
  /** Another run, drawn below the lines of the first. */
  readonly other: LoadFigures['seconds'];
  readonly length: number;
  readonly label: string;
}

const latencies: readonly Latency[] = ['p50Ms', 'p99Ms'];

/** p99 and p50 for each second, on a logarithmic scale. */
export function LatencyChart({ seconds, other, length, label }: ChartProps) {
  const decades = decadesOf(seconds, other);
  const [top = 0] = decades;
  const height = decades.length - 1;
  const times = labelledSeconds(length);
  const lines = decades.map((_, level) => `M0 ${level}h${length}`);
  return (
    <div class="latency-chart" role="img" aria-label={label}>
      <svg viewBox={`0 0 ${length} ${height}`} preserveAspectRatio="none">
        <path class="grid" d={[...lines, ...times.map((second) => `M${second} 0v${height}`)].join('')} />
        {[other, seconds].map((run) =>
          latencies.map((of) => (
            <path
              key={of}
              class={`${of === 'p99Ms' ? 'p99' : ''} ${run === other ? 'other' : ''}`}
              d={latencyPath(run, of, top)}
            />
          )),
        )}
      </svg>
      {decades.map((decade, level) => (
        <span key={decade} class="level" style={{ top: `${(100 * level) / height}%` }}>
          {decade < 3 ? `${10 ** decade} ms` : `${10 ** (decade - 3)} s`}
        </span>
      ))}
      {times.map((second) => (
        <span key={second} class="second" style={{ left: `${(100 * second) / length}%` }}>
          {second} s
        </span>
      ))}
    </div>
  );
}
