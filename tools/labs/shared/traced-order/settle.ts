import { setTimeout as delay } from 'node:timers/promises';

import type { ControlClient, RecordedTransaction } from '#client/control-client.js';
import { unrest, type Unrest } from '#protocols/trace/unrest.js';

const pollMs = 250;
/** Without a fault, the last event is the end record, which the coordinator writes within 100 ms. */
const faultlessPollMs = 50;
/** After this many polls without a new event, the list of events is complete. */
const quietLooks = 3;
/** Duration of a pause if the fault has none. */
const usualPauseMs = 5_000;

export type SettleStep = { readonly kind: 'step' } & Unrest;

export interface Settling {
  readonly maxWaitMs: number;
  /** The longest pause among the faults. */
  readonly pauseMs?: number | undefined;
  readonly hasFaults: boolean;
  readonly emit: (event: SettleStep) => void;
}

/** Waits until a transaction has settled: crashed processes run again, and no branch is in doubt. */
export async function settledTransaction(
  control: ControlClient,
  gid: string,
  { maxWaitMs, pauseMs = usualPauseMs, hasFaults, emit }: Settling,
): Promise<RecordedTransaction> {
  const deadline = performance.now() + maxWaitMs;
  let quiet = 0;
  let count = -1;
  let told: Unrest['code'] | undefined;
  for (;;) {
    const transaction = await control.transaction(gid);
    const reason = unrest(transaction.events, pauseMs, Date.now() * 1000, transaction.missing);
    quiet = transaction.events.length === count ? quiet + 1 : 0;
    count = transaction.events.length;
    if (performance.now() >= deadline || (reason === undefined && quiet >= quietLooks)) return transaction;
    if (reason !== undefined && reason.code !== told) emit({ kind: 'step', ...reason });
    told = reason?.code ?? told;
    await delay(hasFaults || reason !== undefined ? pollMs : faultlessPollMs);
  }
}
