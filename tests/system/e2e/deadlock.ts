import type { Client } from 'pg';
import { waitUntil } from './wait-until.js';

type WithSession = <T>(work: (client: Client) => Promise<T>) => Promise<T>;

/**
 * Makes PostgreSQL abort the next statement that locks these three tables in this order, as the victim of a deadlock.
 * The statement's lock mode must conflict with writes.
 * @param startVictim is called as soon as the statement may begin
 */
export function causeDeadlock(
  withSession: WithSession,
  [first, second, third]: string[],
  startVictim = () => {},
): Promise<void> {
  return withSession(async (opponent) => {
    await opponent.query(`SET deadlock_timeout = '10min'; BEGIN; LOCK ${third} IN ROW EXCLUSIVE MODE`);
    let locked: Promise<unknown> | undefined;
    // A query checks for a deadlock once, shortly after it starts to wait, and is aborted if it finds a deadlock. So the
    // victim must be the last to start waiting:
    // 1. The victim locks the first table, and waits for the second table, which `delaying` has locked.
    // 2. `opponent`, which has locked the third table, starts to wait for the first table.
    // 3. `delaying` disconnects. The victim locks the second table, and waits for the third table.
    await withSession(async (delaying) => {
      const awaitWaitingLock = (table: string, modePattern: string) => {
        const waiting = `SELECT FROM pg_locks WHERE relation = $1::regclass AND mode ~ $2 AND NOT granted
          AND database = (SELECT oid FROM pg_database WHERE datname = current_database())`;
        const find = async () => (await delaying.query(waiting, [table, modePattern])).rows[0];
        return waitUntil(`a lock request for ${table}`, 120_000, find);
      };
      await delaying.query(`BEGIN; LOCK ${second} IN ROW EXCLUSIVE MODE`);
      startVictim();
      await awaitWaitingLock(second, 'ShareRowExclusive|AccessExclusive');
      locked = opponent.query(`LOCK ${first} IN SHARE MODE`);
      await awaitWaitingLock(first, '^ShareLock');
    });
    await locked;
  });
}
