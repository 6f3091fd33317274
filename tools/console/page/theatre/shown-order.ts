import type { RecordedOrder } from '#contract/console/theatre.js';

/** An order in a diagram: from the shop, or from an address that contains its events. */
export type ShownOrder = Pick<RecordedOrder, 'gid' | 'protocol' | 'outcome' | 'events'> & {
  readonly missing?: readonly string[];
  readonly placed?: RecordedOrder['placed'];
  /** Time until the customer knew the outcome. */
  readonly waitedMs?: number | undefined;
  /** True for events that do not come from the running shop. */
  readonly isRecorded: boolean;
};

export type OrderState =
  | { readonly kind: 'loading' }
  | { readonly kind: 'problem'; readonly code: string }
  /** `isOpen`: the page requests new events. */
  | { readonly kind: 'shown'; readonly order: ShownOrder; readonly isOpen: boolean };
