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

/** The recording waits this long after each step, so that the console has read the first order at the new stage. */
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

/** One frame of Topology, with the faults that were active then. */
export interface Moment {
  readonly frame: Frame;
  readonly faults: readonly ActiveFault[];
}

/** The same partition and the same clock fault in two shops of stage 5. Written by `npm run record-talks`. */
export interface SplitBrainRecording {
  /** ISO 8601. */
  readonly recordedAt: string;
  /** In `split-brain`, the lease ends by the primary's wall clock. `cure` has the default, a monotonic lease. */
  readonly runs: Readonly<Record<'split-brain' | 'cure', readonly Moment[]>>;
}
