import type { ControlClient, Verdict } from './control-client.js';

/**
 * Matches the id of an order whose outcome differs between two services, in the text that describes a violation.
 * Earlier releases report such orders only in that text, because their results have no field `gids`.
 */
const divergedOrder = /[0-9a-f-]{36}(?= was taken without| is confirmed but)/g;
/** Repairs run concurrently because each is slow: it first reads the shop's data twice, with a pause in between. */
const maxConcurrentRepairs = 16;
/**
 * Each round repairs up to 1,000 transactions for each invariant. This limit ends the command even if the shop keeps
 * producing new violations.
 */
const maxRounds = 100;
/** Time for transactions in flight to end, before a difference counts as a violation. It is the default of `verify`. */
const settleMs = 15_000;

export interface RepairReport {
  readonly repairs: readonly { readonly gid: string; readonly result: string; readonly detail: string }[];
  /** The names of the invariants that are still violated afterwards. */
  readonly violated: readonly string[];
}

/** Returns the ids of the transactions that an invariant check has reported as violations, oldest first. */
export function violatingGids({ laws }: Pick<Verdict, 'laws'>): string[] {
  return [
    ...new Set(laws.flatMap(({ actual, gids }) => gids ?? String(actual).match(divergedOrder) ?? [])),
  ].sort();
}

/**
 * Tries once to repair each transaction that violates an invariant. A check reports only a limited number of
 * transactions, so the invariants are checked again until they report no new transaction.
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
