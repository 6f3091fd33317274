import type { Product } from '../inventory/products.js';
import type { Evolution } from './evolution.js';
import type { ActiveFault, Frame, Sales } from './live.js';
import type { RunKind } from './run-kinds.js';
import type { Attempt, Invariants } from './shop.js';
import type { StagePlan } from './stage-plans.js';
import type { PlacedOrder, RecordedOrder } from './theatre.js';

/** The data that `tristate console --export` writes into the page. */
export interface ExportedData {
  readonly plans: readonly StagePlan[];
  readonly evolution: Evolution;
  /** The labs that the page can simulate, or has a recording of. */
  readonly labs: readonly RunKind[];
}

/** The orders of the talks. Each is recorded once. */
export const talkOrders = {
  confirmed: { items: [{ sku: 'MUG-BLU-1', quantity: 2 }] },
  'sold-out': {
    items: [
      { sku: 'MUG-BLU-1', quantity: 2 },
      { sku: 'SOLD-OUT', quantity: 1 },
    ],
  },
  'lost-response': { items: [{ sku: 'MUG-BLU-1', quantity: 2 }], cause: 'lost-response' },
  'coordinator-crash': {
    items: [{ sku: 'MUG-BLU-1', quantity: 2 }],
    protocol: '2pc',
    cause: 'coordinator-crash',
  },
} satisfies Record<string, TalkOrder>;
export type TalkOrder = Pick<PlacedOrder, 'items' | 'protocol' | 'cause'>;
export type TalkOrderName = keyof typeof talkOrders;

/** The process that the talk keeps down. */
export const keptDownProcess = 'inventory-1';

/**
 * While `evolve` is being recorded, the delay after each move to the next stage. It gives the console time to read the
 * first order of the new stage.
 */
export const betweenStepsMs = 3_000;

/** The responses of a real shop to the steps of both talks. Written by `npm run record-talks`. */
export interface ShopRecording {
  /** ISO 8601. */
  readonly recordedAt: string;
  readonly products: readonly Product[];
  readonly orders: Readonly<
    Record<TalkOrderName, { readonly attempts: readonly Attempt[]; readonly order: RecordedOrder }>
  >;
  /** Checked after all other steps. */
  readonly invariants: Invariants;
  /** Stage 10 with simulated visitors: undisturbed, and while `keptDownProcess` is down. */
  readonly frames: { readonly healthy: readonly Frame[]; readonly keptDown: readonly Frame[] };
  /** What the visitors had seen when the shop reached each stage, beginning with stage 1. */
  readonly sales: readonly Sales[];
}

/** One snapshot of the shop as the console's Topology screen shows it, with the faults that were active at that time. */
export interface Moment {
  readonly frame: Frame;
  readonly faults: readonly ActiveFault[];
}

/** The same partition and the same clock fault in two shops of stage 5. Written by `npm run record-talks`. */
export interface SplitBrainRecording {
  /** The time of the recording, in ISO 8601. */
  readonly recordedAt: string;
  /**
   * The two recorded runs. In `split-brain`, the primary's lease expires by its wall clock, which the clock fault shifts.
   * In `cure`, the lease expires by a monotonic clock, which is the default.
   */
  readonly runs: Readonly<Record<'split-brain' | 'cure', readonly Moment[]>>;
}
