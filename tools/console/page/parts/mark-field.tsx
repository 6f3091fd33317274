import { translations } from '../shell/language.js';

export type MarkKind = 'success' | 'failure' | 'timeout' | 'lost';

const texts = translations(
  {
    orders: (count: number) => `1 mark = ${count} orders`,
    calls: (count: number) => `1 mark = ${count} calls`,
  },
  {
    orders: (count: number) => `1 个标记 = ${count} 个订单`,
    calls: (count: number) => `1 个标记 = ${count} 次调用`,
  },
);

const cell = 20;
const radius = 7;
const maxMarks = 224;

interface FieldProps {
  readonly groups: ReadonlyArray<readonly [MarkKind, number]>;
  /** Number of orders for one mark. */
  readonly perMark: number;
  /** Number of marks in a row. */
  readonly columns: number;
  readonly counted?: 'orders' | 'calls';
}

/** One mark for each order, in the order of the groups. */
export function MarkField({ groups, perMark, columns, counted = 'orders' }: FieldProps) {
  const drawAll = (first: number, count: number, draw: Draw): string =>
    Array.from({ length: count }, (_, index) => {
      const place = first + index;
      return draw(((place % columns) + 0.5) * cell, (Math.floor(place / columns) + 0.5) * cell);
    }).join('');
  let next = 0;
  const marks = groups.map(([kind, count]) => {
    const [first, number] = [next, Math.ceil(count / perMark)];
    next += number;
    return (
      <g key={kind}>
        {/* A lost order had been confirmed. */}
        {kind === 'lost' && <path class="former" d={drawAll(first, number, drawings.success)} />}
        <path class={kind} d={drawAll(first, number, drawings[kind])} />
      </g>
    );
  });
  return (
    <div class="mark-field">
      <svg
        viewBox={`0 0 ${columns * cell} ${Math.max(1, Math.ceil(next / columns)) * cell}`}
        aria-hidden="true"
      >
        {marks}
      </svg>
      {perMark > 1 && <p class="muted">{texts()[counted](perMark)}</p>}
    </div>
  );
}

/** The number of orders for each mark, so that all fields of a picture have the same scale. */
export function ordersPerMark(counts: readonly number[]): number {
  const factor = Math.max(1, ...counts) / maxMarks;
  return [1, 2, 5, 10, 20, 50, 100, 200, 500].find((one) => one >= factor) ?? Math.ceil(factor);
}

/** Few marks are large. */
export function columnsFor(marks: number): number {
  return [16, 24].find((columns) => marks <= (columns * columns) / 4) ?? 32;
}

type Draw = (x: number, y: number) => string;

const drawings: Readonly<Record<MarkKind, Draw>> = {
  success: disc,
  failure: (x, y) => `M${x} ${y - 8.5}l8.5 8.5l-8.5 8.5l-8.5-8.5z`,
  timeout: disc,
  lost: (x, y) => `M${x - 6} ${y - 6}l12 12M${x + 6} ${y - 6}l-12 12`,
};

function disc(x: number, y: number): string {
  return `M${x - radius} ${y}a${radius} ${radius} 0 1 0 ${2 * radius} 0a${radius} ${radius} 0 1 0 ${-2 * radius} 0`;
}
