import { setTimeout as delay } from 'node:timers/promises';

import { Failure } from '#client/failure.js';

export const busyMachineAdvice =
  'If the machine is busy, stop other programs or choose a lower --stage, and start again. `npx tristate doctor` checks the machine.';

const retryMs = 200;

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
      if (performance.now() >= deadlineMs)
        throw new Failure(`${reason}\n${busyMachineAdvice}`, { cause: error });
      await delay(retryMs);
    }
  }
}
