import { anyRow, type Sql } from '#database/postgres/sql.js';
import type { BranchKey, BranchWork, Change, FenceState } from './branch-handler.js';
import { keysOf, toFenceState, type FenceRow } from './fence.js';

const ofBranch = 'gid = $1 AND branch = $2';

/**
 * The rows of a branch: its fence, and its entry in the table `branches`. The entry exists while the work is
 * reserved or done, and keeps the payload for decisions.
 */
export class BranchRows<Payload> {
  /** A subquery for the undecided tries of the action. */
  readonly reservations: string;

  constructor(
    private readonly schema: string,
    private readonly action: string,
  ) {
    this.reservations = `(SELECT * FROM ${schema}.branches WHERE is_tried AND action = '${action}') AS tried`;
  }

  /** Returns the branches that had no fence. Waits for a transaction that is about to write the same fence. */
  async insertFences<Key extends BranchKey>(
    sql: Sql,
    keys: readonly Key[],
    state: FenceState['state'],
  ): Promise<Set<Key | undefined>> {
    const text = `
      WITH asked AS (SELECT * FROM unnest($1::uuid[], $2::smallint[]) WITH ORDINALITY AS asked (gid, branch, place)),
      fenced AS (
        INSERT INTO ${this.schema}.fence (gid, branch, state) SELECT gid, branch, $3 FROM asked ORDER BY gid, branch
        ON CONFLICT DO NOTHING RETURNING gid, branch, ${this.schema}.require_unretired(gid)
      )
      SELECT min(place) AS place FROM fenced JOIN asked USING (gid, branch) GROUP BY gid, branch`;
    const statement = { name: `${this.schema}-insert-fence`, text, hasWritten: anyRow };
    const rows = await sql.run<{ place: number }>(statement, [...keysOf(keys), state]);
    return new Set(rows.map(({ place }) => keys[place - 1]));
  }

  async lockFence(sql: Sql, key: BranchKey): Promise<FenceState | undefined> {
    const text = `SELECT state, code FROM ${this.schema}.fence WHERE ${ofBranch} FOR UPDATE`;
    const [row] = await this.run<FenceRow>(sql, 'lock-fence', text, key, []);
    return row === undefined ? undefined : toFenceState(row);
  }

  async setFence(sql: Sql, key: BranchKey, fence: FenceState): Promise<Change> {
    const text = `UPDATE ${this.schema}.fence SET state = $3, code = $4 WHERE ${ofBranch}`;
    await this.run(sql, 'set-fence', text, key, [fence.state, fence.state === 'refused' ? fence.code : null]);
    return { fence, fresh: true };
  }

  async book(sql: Sql, works: readonly BranchWork<Payload>[], isTried: boolean): Promise<void> {
    if (works.length === 0) return;
    const text = `
      INSERT INTO ${this.schema}.branches (gid, branch, action, payload, is_tried)
      SELECT gid, branch, $4, payload, $5 FROM unnest($1::uuid[], $2::smallint[], $3::jsonb[]) AS work (gid, branch, payload)`;
    const payloads = works.map(({ payload }) => JSON.stringify(payload));
    await sql.run({ name: `${this.schema}-book-branch`, text }, [
      ...keysOf(works),
      payloads,
      this.action,
      isTried,
    ]);
  }

  async find(
    sql: Sql,
    key: BranchKey,
  ): Promise<{ action: string; payload: Payload; isTried: boolean } | undefined> {
    const text = `
      SELECT action, is_tried AS "isTried",
             CASE jsonb_typeof(payload) WHEN 'object' THEN payload - '$correctedFrom' ELSE payload END AS payload
      FROM ${this.schema}.branches WHERE ${ofBranch}`;
    return (await sql.run<never>({ name: `${this.schema}-find-branch`, text }, [key.gid, key.branch]))[0];
  }

  /** Keeps the wrong payload that a repair has replaced, as a field of the entry's payload. */
  async noteCorrection(sql: Sql, key: BranchKey, wrong: Payload): Promise<void> {
    const text = `
      UPDATE ${this.schema}.branches SET payload = payload || jsonb_build_object('$correctedFrom', $3::jsonb)
      WHERE ${ofBranch} AND jsonb_typeof(payload) = 'object'`;
    await this.run(sql, 'note-correction', text, key, [JSON.stringify(wrong)]);
  }

  /** Marks a tried branch as done, and returns its payload. */
  complete(sql: Sql, key: BranchKey): Promise<Payload> {
    return this.changeEntry(
      sql,
      'complete-branch',
      `UPDATE ${this.schema}.branches SET is_tried = false`,
      key,
    );
  }

  /** Deletes the entry, and returns its payload. */
  remove(sql: Sql, key: BranchKey): Promise<Payload> {
    return this.changeEntry(sql, 'remove-branch', `DELETE FROM ${this.schema}.branches`, key);
  }

  private async changeEntry(sql: Sql, name: string, change: string, key: BranchKey): Promise<Payload> {
    const text = `${change} WHERE ${ofBranch} AND action = $3 RETURNING payload`;
    const [row] = await this.run<{ payload: Payload }>(sql, name, text, key, [this.action]);
    if (row === undefined)
      throw new Error(`The fence of this branch belongs to another action than ${this.action}`);
    return row.payload;
  }

  private run<Row>(sql: Sql, name: string, text: string, key: BranchKey, more: unknown[]): Promise<Row[]> {
    return sql.run<Row>({ name: `${this.schema}-${name}`, text, hasWritten: anyRow }, [
      key.gid,
      key.branch,
      ...more,
    ]);
  }
}
