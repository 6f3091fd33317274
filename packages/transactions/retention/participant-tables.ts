import type { WorkingTables } from './postgres-records.js';

const preparedNames = 'SELECT gid AS name FROM pg_prepared_xacts WHERE database = current_database()';

/**
 * The tables that every participant has. A prepared branch is unsettled.
 *
 * @param unsettled a query for further gids, as in WorkingTables
 */
export function participantTables(schema: string, unsettled: string): WorkingTables {
  return {
    schema,
    deletable: { three_phase: 'true', set_decisions: 'true' },
    unsettled: `
      ${unsettled}
      UNION ALL SELECT gid FROM (
        SELECT substring(name FROM '^([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})/')::uuid AS gid
        FROM (${preparedNames}) AS names
      ) AS prepared WHERE gid BETWEEN $1 AND $2`,
  };
}

/** The tables of a participant with a fence. An undecided try always keeps its fence, so that it can be cancelled. */
export function fencedTables(schema: string): WorkingTables {
  const tables = participantTables(
    schema,
    `SELECT gid FROM ${schema}.fence WHERE gid BETWEEN $1 AND $2 AND state = 'tried'`,
  );
  return { ...tables, deletable: { ...tables.deletable, fence: `state <> 'tried'` } };
}
