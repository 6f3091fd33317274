import type { Database, Statement } from '#database/postgres/database.js';
import { waitForStart } from '#database/postgres/wait-for-start.js';
import type { Logger } from '#service-kit/logging/logger.js';

/** The schema of packages/database/evolve/write-block.ts. */
const writeBlock: Statement<unknown> = {
  name: 'product-write-block',
  text: `SELECT FROM pg_namespace WHERE nspname = 'evolve_fence'`,
};

const retryMs = 500;

/**
 * Repeats `fill` until it succeeds, so that an instance never serves a part of the catalogue.
 *
 * A database that `evolve` has blocked is the exception, because the step waits for this instance. That database gets its
 * products from the copy, or has moved for good.
 *
 * @throws Error with the last cause, if the catalogue is still incomplete at the deadline of a start
 */
export async function completeCatalogue(
  fill: () => Promise<void>,
  database: Pick<Database, 'run'>,
  logger: Logger,
): Promise<void> {
  const missing = async (): Promise<string | undefined> => {
    try {
      await fill();
      return undefined;
    } catch (error) {
      const blocks = await database.run(writeBlock, []).catch(() => []);
      if (blocks.length > 0) return undefined;
      logger.warn({ err: error }, 'the catalogue is incomplete; trying again');
      return `the catalogue is incomplete: ${String(error)}`;
    }
  };
  await waitForStart(missing, logger, { pollMs: retryMs });
}
