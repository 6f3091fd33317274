import { setTimeout as delay } from 'node:timers/promises';
import type { Session } from '#database/postgres/sql.js';
import type { BranchDatabase } from '../participant/branch-database.js';

const waitingForLock = {
  name: 'check-waiting',
  text: `SELECT FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'`,
};

/**
 * Runs each piece of work on a view of the database in which their transactions take turns, statement by statement, unless
 * one waits for a lock. So a race between a read and a write always shows, and does not depend on timing.
 */
export function inLockstep<Result>(
  database: BranchDatabase,
  works: readonly ((view: BranchDatabase) => Promise<Result>)[],
): Promise<Result[]> {
  const statements = works.map(() => 0);
  const paced = (session: Session, own: number): Session => ({
    command: (text) => session.command(text),
    run: async (statement, values) => {
      const rows = await session.run(statement, values);
      const count = (statements[own] = (statements[own] ?? 0) + 1);
      while (count > Math.min(...statements) && (await database.run(waitingForLock, [])).length === 0)
        await delay(1);
      return rows;
    },
  });
  return Promise.all(
    works.map((work, own) =>
      work({
        poolSize: database.poolSize,
        members: { epoch: database.members.epoch, onEpoch: () => undefined },
        run: (statement, values) => database.run(statement, values),
        command: (name, text) => database.command(name, text),
        session: (use) => database.session((session) => use(paced(session, own))),
      }).finally(() => (statements[own] = Infinity)),
    ),
  );
}
