import { setTimeout as delay } from 'node:timers/promises';
import { Problem } from '#contract/errors/problem.js';
import type { Logger } from 'pino';
import { isClosedDatabase, isConnectionFailure, sqlState, sqlStateOf } from './sql.js';

/**
 * Time for which a starting process waits for its database. It is shorter than the startup limit of a pod, so
 * that the process can report the cause.
 */
const startDeadlineMs = 150_000;
const startPollMs = 20;
/** The cause may be a mistake, such as a wrong name in the URL, which its author should see long before the deadline. */
const warnEveryMs = 5_000;

/**
 * Waits until the database is usable.
 *
 * @param missing returns why the database is not usable, or undefined
 * @throws Error with the last cause
 */
export async function waitForStart(
  missing: () => string | undefined | Promise<string | undefined>,
  logger: Logger,
  { deadlineMs = startDeadlineMs, pollMs = startPollMs } = {},
): Promise<void> {
  const sinceMs = performance.now();
  let refusal = await missing();
  if (refusal !== undefined) logger.info({ refusal }, 'waiting for a database that takes writes');
  let warnedAtMs = sinceMs;
  while (refusal !== undefined) {
    if (performance.now() - warnedAtMs > warnEveryMs) {
      warnedAtMs = performance.now();
      logger.warn(`still waiting for the database: ${refusal}`);
    }
    if (performance.now() - sinceMs > deadlineMs)
      throw new Error(`No database took writes for ${deadlineMs} ms: ${refusal}`);
    await delay(pollMs);
    refusal = await missing();
  }
}

/** Delay between two attempts. */
const againMs = 500;

/**
 * Retries a step of the start while the database cannot be reached. A busy machine may refuse connections for
 * a while, and a restart of the process would add load.
 *
 * @throws the step's own error, or the last one at the deadline
 */
export async function untilReachable<T>(
  step: () => Promise<T>,
  logger: Logger,
  { deadlineMs = startDeadlineMs, pollMs = againMs } = {},
): Promise<T> {
  for (const sinceMs = performance.now(); ;) {
    try {
      return await step();
    } catch (error) {
      if (isClosedDatabase(error)) throw new Error(`${error.message}. ${closedAdvice}`, { cause: error });
      if (!isUnreachable(error) || performance.now() - sinceMs > deadlineMs) throw error;
      logger.warn({ err: error }, 'the database cannot be reached; trying again');
      await delay(pollMs);
    }
  }
}

const closedAdvice =
  'The data of the shop belongs to another stage. Upgrade to that stage again if the shop was rolled back, and otherwise ' +
  'upgrade with evolve.fromStage set to that stage: see "Carry the data to a later stage" in docs/reference/kubernetes.md.';

/** Errors of pg for a failed or broken connection have no SQLSTATE. */
const brokenConnection = /timeout|terminated|ECONN|EPIPE|ETIMEDOUT|EAI_AGAIN|EHOSTUNREACH|ENETUNREACH/;

/**
 * The server is no longer the primary, or has not created this role or database yet. After a change of the stage in
 * Kubernetes, the primary creates them while the processes start.
 */
const passingStates: ReadonlySet<string> = new Set([
  sqlState.readOnlyTransaction,
  sqlState.invalidPassword,
  sqlState.invalidCatalogName,
]);

function isUnreachable(error: unknown): boolean {
  if (error instanceof Problem) return error.code === 'no-primary' || error.code === 'upstream-unavailable';
  const state = sqlStateOf(error);
  if (state !== undefined) return isConnectionFailure(state) || passingStates.has(state);
  return error instanceof Error && brokenConnection.test(error.message);
}
