import { setTimeout as sleep } from 'node:timers/promises';
import type { ControlClient, Repair, Verdict } from './control-client.js';
import { Failure } from './failure.js';

/**
 * Matches the id of an order whose outcome differs between two services, in the text that describes a violation.
 * Earlier releases report such orders only in that text, because their results have no field `gids`.
 */
const divergedOrder = /[0-9a-f-]{36}(?= was taken without| is confirmed but)/g;
/** Repairs run concurrently because each is slow: it first reads the shop's data twice, with a pause in between. */
const maxConcurrentRepairs = 8;
/**
 * Each round repairs up to 1,000 transactions for each invariant. This limit ends the command even if the shop keeps
 * producing new violations.
 */
const maxRounds = 100;
/** Time for transactions in flight to end, before a difference counts as a violation. It is the default of `verify`. */
const settleMs = 15_000;

/** The pauses before the retries after a passing failure. Together they outlast a takeover and a database failover. */
const retryPausesMs = [250, 500, 1_000, 2_000, 4_000, 8_000, 15_000];
/** A request without a response has no code. An instance of an earlier version leaves a repair incomplete. */
const passingCodes = new Set([
  undefined,
  'upstream-unavailable',
  'no-primary',
  'overloaded',
  'injected-failure',
  'repair-incomplete',
]);

export interface RepairOptions {
  readonly isDryRun?: boolean | undefined;
  /** Default: about 30 s in total. */
  readonly pausesMs?: readonly number[];
}

export interface RepairOutcome {
  readonly gid: string;
  readonly result: Repair['result'] | 'refused' | 'failed';
  readonly detail: string;
}

export interface RepairReport {
  readonly repairs: readonly RepairOutcome[];
  /** The names of the invariants that are still violated afterwards. */
  readonly violated: readonly string[];
}

/** Returns the ids of the transactions that an invariant check has reported as violations, oldest first. */
export function violatingGids({ laws }: Pick<Verdict, 'laws'>): string[] {
  return [
    ...new Set(laws.flatMap(({ actual, gids }) => gids ?? String(actual).match(divergedOrder) ?? [])),
  ].sort();
}

/** Repairs a transaction, and retries passing failures. A refusal is a result, and any other failure is thrown. */
export async function repairOne(
  control: Pick<ControlClient, 'repair'>,
  gid: string,
  options: RepairOptions = {},
): Promise<RepairOutcome> {
  try {
    return await withRetries(() => control.repair(gid, options.isDryRun), options);
  } catch (error) {
    if (!(error instanceof Failure) || error.code !== 'repair-refused') throw error;
    return { gid, result: 'refused', detail: error.message };
  }
}

export async function repairEach(
  control: Pick<ControlClient, 'repair'>,
  gids: readonly string[],
  options: RepairOptions,
): Promise<RepairOutcome[]> {
  const repairs: RepairOutcome[] = [];
  let isDown = false;
  for (let first = 0; first < gids.length; first += maxConcurrentRepairs) {
    // After a whole batch has failed, further retries would only multiply the wait for a shop that is down.
    const ofBatch: RepairOptions = isDown ? { ...options, pausesMs: [] } : options;
    const attempt = (gid: string): Promise<RepairOutcome> =>
      repairOne(control, gid, ofBatch).catch((error: Error) => ({
        gid,
        result: 'failed',
        detail: error.message,
      }));
    const batch = await Promise.all(gids.slice(first, first + maxConcurrentRepairs).map(attempt));
    isDown = batch.every(({ result }) => result === 'failed');
    repairs.push(...batch);
  }
  return repairs;
}

/**
 * Repairs each transaction that violates an invariant. A check reports only a limited number of transactions, so the
 * invariants are checked again until they report no new transaction. A dry run examines only the first report.
 */
export async function repairAll(
  control: Pick<ControlClient, 'invariants' | 'repair'>,
  options: RepairOptions = {},
): Promise<RepairReport> {
  const repairs: RepairOutcome[] = [];
  let verdict = await withRetries(() => control.invariants(0), options);
  for (let round = 0; round < maxRounds && !verdict.ok; round += 1) {
    const tried = new Set(repairs.map(({ gid }) => gid));
    const gids = violatingGids(verdict).filter((gid) => !tried.has(gid));
    if (gids.length === 0 && round > 0) break;
    repairs.push(...(await repairEach(control, gids, options)));
    if (options.isDryRun === true) break;
    // No wait makes a refused transaction right.
    const waitMs = repairs.some(({ result }) => result === 'refused') ? 0 : settleMs;
    verdict = await withRetries(() => control.invariants(waitMs), options);
  }
  return { repairs, violated: verdict.laws.filter(({ ok }) => !ok).map(({ name }) => name) };
}

async function withRetries<Result>(
  call: () => Promise<Result>,
  { pausesMs = retryPausesMs }: RepairOptions,
): Promise<Result> {
  for (const pauseMs of pausesMs) {
    try {
      return await call();
    } catch (error) {
      if (!(error instanceof Failure && passingCodes.has(error.code))) throw error;
    }
    await sleep(pauseMs);
  }
  return call();
}
