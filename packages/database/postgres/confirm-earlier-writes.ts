import { Problem } from '#contract/errors/problem.js';
import type { Members } from './members.js';
import { anyRow, type Sql, type Statement } from './sql.js';

/** The smallest write that needs no table and no privilege. */
const emptyWrite: Statement<{ oldest_running: string }> = {
  name: 'confirm-earlier-writes',
  text: `
    SELECT pg_logical_emit_message(true, 'tristate', ''),
           pg_snapshot_xmin(pg_current_snapshot())::xid AS oldest_running`,
  hasWritten: anyRow,
};

/**
 * Commits an empty write. In a synchronous mode, its commit waits until a replica has all earlier commits of the cluster.
 * Services need not call this function, because `Database` calls it for them (see durability.ts).
 *
 * @param epoch the epoch in which the caller read the data that needs confirmation
 * @returns a transaction id; all transactions with a lower id had ended before the empty write
 * @throws Problem if a failover may lose the data, or may have lost it
 */
export async function confirmEarlierWrites(
  database: Sql & { readonly members: Pick<Members, 'epoch'> },
  epoch: number,
): Promise<number | undefined> {
  const [row] = await database.run(emptyWrite, []);
  if (database.members.epoch !== epoch)
    throw new Problem('upstream-unavailable', 'A failover may have lost the data that was read');
  return row && Number(row.oldest_running);
}
