import { expect, it } from '@jest/globals';
import { pino } from 'pino';
import type { Statement } from '#database/postgres/sql.js';
import { GroupCommitLog } from '#services/coordinator/adapters/transaction-log.js';
import { newPostgresForTest } from '../integration/postgres-for-test.js';

const transactions = 1_000;
const grow: Statement<never> = {
  name: 'test-grow',
  text: `
    INSERT INTO coordinator.log (gid, kind, term)
    SELECT gid, kind, 0 FROM (SELECT gen_random_uuid() AS gid FROM generate_series(1, $1::int)) AS added,
      unnest('{begin,end}'::text[]) AS kind`,
};

/** Counts the rows that the nodes of an executed plan have returned or discarded. */
function countRows(node): number {
  const rows = ['Actual Rows', 'Rows Removed by Filter', 'Rows Removed by Join Filter'].map(
    (key) => (node[key] ?? 0) * node['Actual Loops'],
  );
  return [...rows, ...(node.Plans ?? []).map(countRows)].reduce((sum, count) => sum + count);
}

it.each(['new', 'analyzed'])(
  'the search for open transactions stays linear with the plans of an empty, %s log',
  async (state) => {
    const postgres = newPostgresForTest();
    try {
      const database = await postgres.open(state, ['coordinator']);
      if (state === 'analyzed') await database.command('analyze', 'ANALYZE coordinator.log');
      await database.transaction(async (sql) => {
        const count = { inc: () => undefined };
        const observers = {
          metrics: { logRecords: count, logWrites: count },
          logger: pino({ level: 'silent' }),
        };
        const log = new GroupCommitLog({ sql, term: 0, termEnded: () => undefined, ...observers });
        await log.readOpen();
        await log.passEnded();
        await sql.run(grow, [transactions]);
        for (const call of ['"log-open"', '"log-mark"(0)']) {
          const [row] = await sql.run(
            { name: call, text: `EXPLAIN (ANALYZE, FORMAT JSON) EXECUTE ${call}` },
            [],
          );
          const rows = countRows(row['QUERY PLAN'][0].Plan);
          expect(rows).toBeGreaterThanOrEqual(transactions);
          expect(rows).toBeLessThan(10 * transactions);
        }
      });
    } finally {
      await postgres.remove();
    }
  },
  60_000,
);
