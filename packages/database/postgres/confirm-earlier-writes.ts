import { Problem } from '#contract/errors/problem.js';
import type { Members } from './members.js';
import type { Sql, Statement } from './sql.js';

/** The smallest write that needs no table and no privilege. */
const emptyWrite: Statement<never> = {
  name: 'confirm-earlier-writes',
  text: `SELECT pg_logical_emit_message(true, 'tristate', '')`,
};

/**
 * Resolves when all that was read since `epoch` is as durable as an acknowledged write. A primary shows a commit that no
 * synchronous replica has, after a cancelled wait and after a restart. A later commit in the same log waits for both.
 * One in another cluster does not, so call this before another service acts on the data.
 *
 * @throws Problem if a failover may lose the data, or may have lost it
 */
export async function confirmEarlierWrites(
  database: Sql & { readonly members: Pick<Members, 'epoch'> },
  epoch: number,
): Promise<void> {
  await database.run(emptyWrite, []);
  if (database.members.epoch !== epoch)
    throw new Problem('upstream-unavailable', 'A failover may have lost the data that was read');
}
