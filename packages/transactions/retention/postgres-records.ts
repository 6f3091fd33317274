import type {
  ListUnsettledReply,
  ListUnsettledRequest,
  ReadProgressReply,
  ReadProgressRequest,
  RetireReply,
  RetireRequest,
} from '#generated/tristate/retention/v1/retention.js';
import { Problem } from '#contract/errors/problem.js';
import type { Sql, Statement } from '#database/postgres/sql.js';
import { gidAfter, minGid } from './gid-range.js';
import { firstGids, maxListedGids, type WorkingRecords } from './working-records.js';

/** The working tables of a schema. */
export interface WorkingTables {
  readonly schema: string;
  /** Tables with a column gid, each with a condition for the rows that may be deleted. */
  readonly deletable: Readonly<Record<string, string>>;
  /**
   * A query for the unsettled gids from $1 to $2. It can read `ended_before` and `has_coordinator` from the table
   * `asked`.
   */
  readonly unsettled: string;
}

/**
 * Finds a prepared transaction in which an earlier release has batched several branches (see LegacyBatches). Such a
 * batch commits as a whole, even if some of its branches were aborted. Compensating those branches needs their rows in
 * the fence table, so these rows must not be deleted yet.
 */
const findPreparedBatch: Statement<unknown> = {
  name: 'retention-prepared-set',
  text: `SELECT FROM pg_prepared_xacts WHERE database = current_database() AND gid LIKE 'set:%' LIMIT 1`,
};

/** Returns a row while `evolve` copies data into this database. write-block.ts marks this with a comment on the schema. */
const findCopyInProgress: Statement<unknown> = {
  name: 'retention-copy-in-progress',
  isBackground: true,
  text: `SELECT FROM pg_namespace WHERE nspname = 'evolve_fence' AND obj_description(oid, 'pg_namespace') = 'target'`,
};

/** The working records of a service, in all its databases. */
export class PostgresRecords implements WorkingRecords {
  constructor(
    private readonly shards: readonly Sql[],
    private readonly tables: WorkingTables,
  ) {}

  async readProgress({ first }: ReadProgressRequest): Promise<ReadProgressReply> {
    // The retention job and the periodic check of the invariants both call this method first. Failing here stops them
    // while `evolve` still copies data into this database, because they would draw wrong conclusions from partial data.
    if ((await this.runOnAll(findCopyInProgress, [])).length > 0)
      throw new Problem('upstream-unavailable', 'This database still receives a copy');
    const rows = await this.runOnAll(progressOf(this.tables), [first]);
    const [nextPage] = firstGids(rows.flatMap((row) => row.nextPage ?? []));
    return {
      ...(nextPage !== undefined && { nextPage }),
      horizon: minGid(rows.map(({ horizon }) => horizon)),
      retained: firstGids(rows.flatMap(({ retained }) => retained)),
    };
  }

  async listUnsettled({
    first,
    last,
    retentionMs,
    hasCoordinator,
  }: ListUnsettledRequest): Promise<ListUnsettledReply> {
    if ((await this.runOnAll(findPreparedBatch, [])).length > 0)
      throw new Problem('upstream-unavailable', 'A prepared batch of version 0.1 is not recovered yet');
    const rows = await this.runOnAll(unsettledOf(this.tables), [first, last, retentionMs, hasCoordinator]);
    return { gids: firstGids(rows.map(({ gid }) => gid)) };
  }

  async retire({ first, last, retained }: RetireRequest): Promise<RetireReply> {
    const rows = await this.runOnAll(retirementOf(this.tables), [first, last, retained, gidAfter(last)]);
    return { done: rows.length === this.shards.length };
  }

  protected async runOnAll<Row>(statement: Statement<Row>, values: readonly unknown[]): Promise<Row[]> {
    return (await Promise.all(this.shards.map((sql) => sql.run(statement, values)))).flat();
  }
}

/** Maximum number of transactions whose rows one statement deletes from a table. */
const maxPageSize = 5_000;

interface ProgressRow extends Pick<ReadProgressReply, 'horizon' | 'retained'> {
  readonly nextPage: string | null;
}

function progressOf({ schema, deletable }: WorkingTables): Statement<ProgressRow> {
  const nextPages = Object.keys(deletable).map(
    (table) =>
      `(SELECT DISTINCT gid FROM ${schema}.${table} WHERE gid >= $1 ORDER BY gid OFFSET ${maxPageSize} LIMIT 1)`,
  );
  return {
    name: `${schema}-retention-progress`,
    isBackground: true,
    text: `
      SELECT horizon, least(${nextPages.join(', ')}) AS "nextPage",
        ARRAY(SELECT gid FROM ${schema}.retained WHERE gid >= $1 ORDER BY gid LIMIT ${maxListedGids})::text[] AS retained
      FROM ${schema}.retention`,
  };
}

function unsettledOf({ schema, unsettled }: WorkingTables): Statement<{ gid: string }> {
  return {
    name: `${schema}-retention-unsettled`,
    text: `
      WITH asked AS (
        SELECT now() - $3::bigint * interval '1 millisecond' AS ended_before, $4::boolean AS has_coordinator
      )
      SELECT DISTINCT gid FROM (${unsettled}) AS unsettled ORDER BY gid LIMIT ${maxListedGids}`,
  };
}

/**
 * $1 and $2 the range, $3 its exceptions, $4 the gid after it. One statement moves the horizon and deletes the rows, so
 * whoever misses a row can see why. It returns no row, and changes nothing, if the range begins above the horizon.
 *
 * A concurrent statement may have retained gids that this one's snapshot does not show. Their rows must not be deleted
 * while they stay retained. So if the horizon has moved since the snapshot, this statement changes nothing either.
 */
function retirementOf({ schema, deletable }: WorkingTables): Statement<unknown> {
  const isRetired = `gid BETWEEN $1 AND $2 AND gid NOT IN (SELECT unnest($3::uuid[])) AND EXISTS (SELECT FROM moved)`;
  const deletions = Object.entries(deletable).map(
    ([table, condition]) =>
      `from_${table} AS (DELETE FROM ${schema}.${table} WHERE ${isRetired} AND ${condition})`,
  );
  return {
    name: `${schema}-retention-retire`,
    text: `
      WITH seen AS MATERIALIZED (SELECT horizon FROM ${schema}.retention),
      moved AS (
        UPDATE ${schema}.retention SET horizon = greatest(horizon, $4::uuid)
        WHERE horizon >= $1 AND horizon = (SELECT horizon FROM seen) RETURNING horizon
      ), added AS (
        INSERT INTO ${schema}.retained (gid)
        SELECT gid FROM moved, seen, unnest($3::uuid[]) AS gid WHERE gid BETWEEN seen.horizon AND $2
      ), released AS (DELETE FROM ${schema}.retained WHERE ${isRetired}),
      ${deletions.join(', ')}
      SELECT FROM moved`,
  };
}
