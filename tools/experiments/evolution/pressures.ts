import type { MatrixCell } from '#contract/console/evolution.js';

/** The shipped experiment of each pressure, in the order in which a shop meets them: the most harmful ones last. */
export const experimentOf = {
  'instance-dies': 'stage-04-instance-dies',
  searches: 'stage-06-searches',
  'hot-products': 'stage-07-hot-products',
  'many-reads': 'stage-05-many-reads',
  'orders-down': 'stage-09-orders-down',
  'database-hangs': 'stage-05-database-hangs',
  'database-locked': 'stage-08-database-locked',
  'crash-in-order': 'stage-10-crash-in-order',
  rush: 'stage-07-rush',
} as const;
export type PressureName = keyof typeof experimentOf;
export const pressureNames = Object.keys(experimentOf) as PressureName[];
/** `rush` is close to the capacity of the later stages, so a single trial of it passes or fails by chance. */
export const defaultPressures = pressureNames.filter((name) => name !== 'rush');

/** The variant of a pressure's experiment that turns off the shop's protection. It runs as a second trial. */
export const unguardedVariantOf: Partial<Record<PressureName, string>> = {
  'many-reads': 'stage 5 with eventual',
};

export interface RowDefinition {
  readonly id: string;
  readonly pressure: string;
  readonly measure: string;
  readonly run: PressureName;
  /** Its place under `figures` in the file of the experiment. */
  readonly figure: number;
  /** A stage withstands the pressure up to `good`, and does not from `bad` on. A price without a limit has none. */
  readonly limits?: { readonly good: number; readonly bad: number };
  /** A row with a note also has the figure of the trial in `unguardedVariantOf`, which the note explains. */
  readonly note?: string;
}

const failedPercent = { good: 5, bad: 60 };

/** In the order of the stages that cure them. */
export const gainRows: readonly RowDefinition[] = [
  {
    id: 'instance-dies',
    pressure: 'An instance dies',
    measure: 'requests that fail',
    run: 'instance-dies',
    figure: 0,
    limits: failedPercent,
  },
  {
    id: 'many-reads',
    pressure: 'Many reads',
    measure: 'reads on the primary',
    run: 'many-reads',
    figure: 0,
    limits: { good: 10, bad: 60 },
  },
  {
    id: 'database-hangs',
    pressure: 'The database hangs for 10 s',
    measure: 'checkout downtime',
    run: 'database-hangs',
    figure: 0,
    limits: { good: 7_000, bad: 9_000 },
  },
  {
    id: 'stale-reads',
    pressure: 'Replicas lag',
    measure: 'stale reads of a new order',
    run: 'many-reads',
    figure: 1,
    limits: { good: 0, bad: 1 },
    note: 'The default level, read-your-writes, prevents the stale reads of the level eventual.',
  },
  {
    id: 'searches',
    pressure: 'Searches',
    measure: 'rows read per search',
    run: 'searches',
    figure: 0,
    limits: { good: 80, bad: 150 },
  },
  {
    id: 'rush',
    pressure: 'A traffic spike on one product',
    measure: 'failures, on small machines',
    run: 'rush',
    figure: 0,
    limits: { good: 5, bad: 20 },
  },
  {
    id: 'hot-products',
    pressure: 'Hot and missing products',
    measure: 'SQL statements per read',
    run: 'hot-products',
    figure: 0,
    limits: { good: 0.4, bad: 0.8 },
  },
  {
    id: 'database-locked',
    pressure: "Accounts' database locked",
    measure: 'product reads that fail',
    run: 'database-locked',
    figure: 0,
    limits: failedPercent,
  },
  {
    id: 'orders-down',
    pressure: 'The order service is down',
    measure: 'product reads that fail',
    run: 'orders-down',
    figure: 0,
    limits: failedPercent,
  },
  {
    id: 'crash-in-order',
    pressure: 'A crash inside an order',
    measure: 'half-done orders',
    run: 'crash-in-order',
    figure: 0,
    limits: { good: 0, bad: 1 },
  },
];

export const priceRows: readonly RowDefinition[] = [
  {
    id: 'latency',
    pressure: 'Order latency',
    measure: 'median, without a fault',
    run: 'orders-down',
    figure: 1,
  },
  { id: 'memory', pressure: 'Memory', measure: 'of all processes', run: 'instance-dies', figure: 2 },
];

export function rate(
  { limits }: RowDefinition,
  value: number | null,
  isDoubtful: boolean,
): MatrixCell['rating'] {
  if (value === null || isDoubtful) return 'doubtful';
  if (limits === undefined) return 'price';
  return value <= limits.good ? 'good' : value >= limits.bad ? 'bad' : 'partly';
}
