/** What a restore tells its command, wherever the shop runs. */
import type { Progress } from '#bootstrap/shared/progress.mjs';
import { Failure } from '#client/failure.js';
import { describeOrders, type OrderCounts } from './sql.js';

export interface Replacement {
  /** The orders of the backup. */
  readonly restored: OrderCounts;
  /** The orders of the present data; undefined if its servers cannot tell. */
  readonly present: OrderCounts | undefined;
}

export interface RestoreOptions {
  readonly progress: Progress;
  /** Called before present data is set aside, and only if there is any. It throws to cancel. */
  readonly confirm: (replacement: Replacement) => Promise<void>;
}

export interface Restored {
  readonly orders: OrderCounts;
  /** The folder with the former data, on this machine or on each server's volume. Undefined if there was none. */
  readonly aside: string | undefined;
}

/** A name such as `aside-20270105-214400-123`, which sorts by time. */
export function newAsideName(): string {
  return `aside-${new Date().toISOString().replaceAll(/[-:Z]/g, '').replaceAll(/[T.]/g, '-')}`;
}

/** The shop sells again by now, so it may have more orders than the backup. */
export function requireOrders(restored: OrderCounts, running: OrderCounts): void {
  if ([...restored].every(([database, count]) => (running.get(database) ?? 0) >= count)) return;
  throw new Failure(
    `The backup has ${describeOrders(restored)}, but the running shop has ${describeOrders(running)}. Run the restore again.`,
  );
}
