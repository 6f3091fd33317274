import type { ControlClient } from '#client/control-client.js';
import { violatingGids } from './reports/advise-repair.js';

/** Each repair first reads the books twice, with a pause between. */
const maxConcurrentRepairs = 16;
/** Each round repairs up to 1,000 transactions for each invariant. A shop that keeps diverging must not hold the command. */
const maxRounds = 100;
/** Time for transactions in flight to end, before a difference counts as a violation. It is the default of `verify`. */
const settleMs = 15_000;

export interface RepairReport {
  readonly repairs: readonly { readonly gid: string; readonly result: string; readonly detail: string }[];
  /** The names of the invariants that are still violated afterwards. */
  readonly violated: readonly string[];
}

/**
 * Repairs each transaction that the invariants name, once. A verdict lists a limited number of transactions, so the
 * invariants are checked again until they name no new transaction.
 */
export async function repairAll(
  control: Pick<ControlClient, 'invariants' | 'repair'>,
): Promise<RepairReport> {
  const repairs: RepairReport['repairs'][number][] = [];
  let verdict = await control.invariants(0);
  for (let round = 0; round < maxRounds && !verdict.ok; round += 1) {
    const tried = new Set(repairs.map(({ gid }) => gid));
    const gids = violatingGids(verdict).filter((gid) => !tried.has(gid));
    if (gids.length === 0 && round > 0) break;
    for (let first = 0; first < gids.length; first += maxConcurrentRepairs) {
      const batch = gids
        .slice(first, first + maxConcurrentRepairs)
        .map((gid) =>
          control.repair(gid).catch((error: Error) => ({ gid, result: 'failed', detail: error.message })),
        );
      repairs.push(...(await Promise.all(batch)));
    }
    verdict = await control.invariants(settleMs);
  }
  return { repairs, violated: verdict.laws.filter(({ ok }) => !ok).map(({ name }) => name) };
}
