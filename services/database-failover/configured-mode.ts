import { setTimeout as delay } from 'node:timers/promises';
import type { SynchronousMode } from '#contract/choices.js';
import type { Logger } from '#service-kit/logging/logger.js';
import { selectMode } from '#protocols/failover/protection.js';
import type { FailoverController } from './failover-controller.js';

const checkEveryMs = 250;

/**
 * Gives the cluster the configured mode once after the start of this instance, so that an upgrade or a restart ends a
 * mode that was set earlier. A standby does so when it becomes active, unless it has seen that mode in the record by then.
 */
export async function applyConfiguredMode(
  controller: FailoverController,
  synchronous: SynchronousMode,
  logger: Logger,
): Promise<void> {
  while (!controller.hasCurrentRecord || controller.record.synchronous !== synchronous) {
    // While the primary has its lease, a change of the mode refuses no write.
    if (controller.isActive && controller.leaseContent !== undefined) {
      try {
        return await controller.remember((record) => selectMode(record, synchronous), 'the configured mode');
      } catch (error) {
        logger.warn({ err: error }, 'the configured mode could not be recorded');
      }
    }
    await delay(checkEveryMs, undefined, { ref: false });
  }
}
