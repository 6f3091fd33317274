import { anyRow, type Sql } from '#database/postgres/sql.js';
import type { BranchKey, BranchWork, Change, FenceState } from './branch-handler.js';
import { toFenceState, type FenceRow } from './fence.js';

const ofBranch = 'gid = $1 AND branch = $2';

/**
 * The rows of a single branch: its fence, and its entry in the table `branches`. The entry exists while the work is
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

  /** False if the branch has a fence. Waits for a transaction that is about to write one. */
  async insertFence(sql: Sql, key: BranchKey, state: FenceState['state']): Promise<boolean> {
    const text = `
      INSERT INTO ${this.schema}.fence (gid, branch, state) VALUES ($1, $2, $3)
      ON CONFLICT DO NOTHING RETURNING ${this.schema}.require_unretired(gid)`;
    return (await this.run(sql, 'insert-fence', text, key, [state])).length === 1;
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

  async book(sql: Sql, work: BranchWork<Payload>, isTried: boolean): Promise<void> {
    const text = `INSERT INTO ${this.schema}.branches (gid, branch, action, payload, is_tried) VALUES ($1, $2, $3, $4, $5)`;
    await this.run(sql, 'book-branch', text, work, [this.action, JSON.stringify(work.payload), isTried]);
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
