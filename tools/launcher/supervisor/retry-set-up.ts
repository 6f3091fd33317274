import { setTimeout as delay } from 'node:timers/promises';

import { errorCode } from '#client/error-code.js';
import { Failure } from '#client/failure.js';
import { describeSystemError, diskFullAdvice } from '#client/system-error.js';

export const busyMachineAdvice =
  'If the machine is busy, stop other programs or choose a lower --stage, and start again. `npx tristate doctor` checks the machine.';

const retryMs = 200;
/** SQLSTATE `disk_full`. Waiting does not help with it. */
const postgresDiskFull = '53100';

/**
 * Repeats a step of the start that is safe to repeat. On a busy machine, a single attempt may end in a timeout.
 * @throws Failure with the last error and advice
 */
export async function retrySetUp(step: () => Promise<void>, timeoutMs = 30_000): Promise<void> {
  const deadlineMs = performance.now() + timeoutMs;
  for (;;) {
    try {
      return await step();
    } catch (error) {
      const reason = error instanceof Error ? error.message : String(error);
      if (errorCode(error) === postgresDiskFull)
        throw new Failure(`PostgreSQL ${reason}\n${diskFullAdvice}`, { cause: error });
      if (describeSystemError(error) !== undefined) throw error;
      if (performance.now() >= deadlineMs)
        throw new Failure(`${reason}\n${busyMachineAdvice}`, { cause: error });
      await delay(retryMs);
    }
  }
}
