import { hasSqlState, sqlState, type Sql } from '#database/postgres/sql.js';
import type { BranchGoal, Inspection } from './branch-handler.js';
import { undoneCode } from './branch-message.js';

/** An amount of money of an account, or a quantity of a product. */
interface Item {
  readonly key: string;
  readonly amount: number;
}

interface Entry extends Item {
  readonly branch: number;
  /** 1 for an entry that takes, -1 for an entry that gives back, and 0 for a reservation. */
  readonly sign: number;
}

/** A table of entries that are only ever added, and the rows whose totals these entries explain. */
export interface LedgerTables {
  readonly schema: string;
  readonly entries: string;
  readonly reservations: string;
  /** The names of two columns in both tables. */
  readonly columns: { readonly key: string; readonly amount: string };
  readonly kinds: { readonly takes: string; readonly givesBack: string };
  /** True if the primary key of `entries` includes the key, so that a branch can have several items. */
  readonly hasItems: boolean;
  /** Locks the rows with the keys $1 in the order of their keys, and returns a column `key`. */
  readonly lock: string;
  /** Takes the amount $2, which may be negative, from the row $1, and releases the reserved amount $3. */
  readonly change: string;
  /** Returns a sentence in the column `doubt` for each row of the keys $1 whose totals differ from its entries. */
  readonly unexplained: string;
  /** The code of the refusal if a row is missing, or has too little. */
  readonly shortageCode: string;
}

/**
 * The primary key of the entries has room for one entry of each kind for each branch. If that place is taken, a
 * correcting entry is stored under the number of its branch plus a multiple of this step: a correction of branch 1
 * becomes 101, and the next correction 201. Stored data depends on this value, so it must never change.
 */
const correctionStep = 100;

/** Returns the number of the branch to which an entry belongs. `Ledger.standing` computes the same number in SQL. */
const owningBranchOf = ({ branch }: Entry): number => branch % correctionStep;

/**
 * Corrects the entries of a branch as a bookkeeper does: each wrong entry gets an opposite entry, and the right entry is
 * added. These are ordinary entries, so earlier releases can read them.
 */
export class Ledger {
  private readonly sign: string;

  constructor(private readonly tables: LedgerTables) {
    this.sign = `CASE kind WHEN '${tables.kinds.takes}' THEN 1 ELSE -1 END`;
  }

  /** A query for the entries that no opposite entry cancels. `times` is 1, unless the books are damaged. */
  get standing(): string {
    const {
      entries,
      columns: { key, amount },
    } = this.tables;
    return `
      SELECT gid, branch % ${correctionStep} AS branch, ${key}, ${amount}, sum(${this.sign}) AS times
      FROM ${entries} GROUP BY 1, 2, 3, 4 HAVING sum(${this.sign}) <> 0`;
  }

  async findUnexplained(sql: Sql, keys: readonly string[]): Promise<string[]> {
    const rows = await this.run<{ doubt: string }>(sql, 'unexplained', this.tables.unexplained, [keys]);
    return rows.map(({ doubt }) => doubt);
  }

  /** @param changed called after the commit, with the keys of the rows that the repair may have changed */
  async inspect(
    sql: Sql,
    goal: BranchGoal,
    items: readonly Item[],
    changed?: (keys: string[]) => void,
  ): Promise<Inspection> {
    const wanted = goal.isWanted ? items.map((item) => ({ ...item, branch: goal.branch, sign: 1 })) : [];
    const recorded = await this.read(sql, goal);
    const keys = [...new Set([...items, ...recorded].map(({ key }) => key))];
    const [found, right] = [this.describe(withoutPairs(recorded)), this.describe(wanted)];
    return {
      difference: found === right ? undefined : `from ${found} to ${right}`,
      isUndoSafe: true,
      findDoubts: () => this.findUnexplained(sql, keys),
      correct: () => this.correct(sql, goal, wanted, keys),
      committed: () => changed?.(keys),
    };
  }

  /** Like the statements of the protocols, this locks the business rows before the fence. */
  private async correct(
    sql: Sql,
    goal: BranchGoal,
    wanted: readonly Entry[],
    keys: readonly string[],
  ): Promise<string | undefined> {
    const { lock, change, reservations, shortageCode } = this.tables;
    const locked = await this.run<{ key: string }>(sql, 'lock', lock, [keys]);
    if (!wanted.every((item) => locked.some(({ key }) => key === item.key))) return shortageCode;
    if (!(await this.writeFence(sql, goal)) && goal.isWanted) return undoneCode;
    const recorded = await this.read(sql, goal);
    const reserved = recorded.filter(({ sign }) => sign === 0);
    const entries = recorded.filter(({ sign }) => sign !== 0);
    const corrections = withoutPairs([
      ...entries.map((entry) => ({ ...entry, sign: -entry.sign })),
      ...wanted,
    ]);
    for (const correction of corrections) entries.push(await this.add(sql, goal.gid, correction, entries));
    const release = `DELETE FROM ${reservations} WHERE gid = $1 AND branch = ANY ($2)`;
    await this.run(sql, 'release', release, [goal.gid, reserved.map(({ branch }) => branch)]);
    try {
      for (const key of new Set([...corrections, ...reserved].map((entry) => entry.key)))
        await this.run(sql, 'change', change, [key, totalOf(corrections, key), totalOf(reserved, key)]);
    } catch (error) {
      if (hasSqlState(error, sqlState.checkViolation)) return shortageCode;
      throw error;
    }
    return undefined;
  }

  /** Writes a state that no late message changes. Returns false if a repair has undone the branch before. */
  private async writeFence(sql: Sql, { gid, branch, isWanted }: BranchGoal): Promise<boolean> {
    const { schema } = this.tables;
    const text = `
      INSERT INTO ${schema}.fence (gid, branch, state, code) VALUES ($1, $2, $3, $4)
      ON CONFLICT (gid, branch) DO UPDATE SET state = $3, code = $4 WHERE fence.code IS DISTINCT FROM '${undoneCode}'
      RETURNING ${schema}.require_unretired(gid)`;
    const fence = isWanted ? ['confirmed', null] : ['refused', undoneCode];
    return (await this.run(sql, 'fence', text, [gid, branch, ...fence])).length > 0;
  }

  /** Inserts an entry beside the entry that it reverses, or else in the first empty place. */
  private async add(sql: Sql, gid: string, entry: Entry, others: readonly Entry[]): Promise<Entry> {
    const { entries, columns, kinds, hasItems } = this.tables;
    const rivals = others.filter((other) => (!hasItems || other.key === entry.key) && !cancels(other, entry));
    const occupied = new Set(rivals.map(({ branch }) => branch));
    let { branch } = entry;
    while (occupied.has(branch)) branch += correctionStep;
    const text = `INSERT INTO ${entries} (gid, branch, kind, ${columns.key}, ${columns.amount}) VALUES ($1, $2, $3, $4, $5)`;
    await this.run(sql, 'add', text, [
      gid,
      branch,
      entry.sign > 0 ? kinds.takes : kinds.givesBack,
      entry.key,
      entry.amount,
    ]);
    return { ...entry, branch };
  }

  /** An order has one branch in each ledger, so all entries of its gid count, whichever number a bug has given them. */
  private async read(sql: Sql, { gid, branch, initiator }: BranchGoal): Promise<Entry[]> {
    const { entries, reservations, columns } = this.tables;
    const item = `branch, ${columns.key} AS key, ${columns.amount} AS amount`;
    const text = `
      SELECT ${item}, ${this.sign} AS sign FROM ${entries} WHERE gid = $1
      UNION ALL SELECT ${item}, 0 FROM ${reservations} WHERE gid = $1 ORDER BY branch`;
    const rows = await this.run<Entry>(sql, 'read', text, [gid]);
    return rows.filter((row) => initiator === undefined || owningBranchOf(row) === branch);
  }

  private describe(entries: readonly Entry[]): string {
    const { takes, givesBack } = this.tables.kinds;
    const texts = entries.map(
      ({ key, amount, sign }) => `${[givesBack, 'reserved', takes][sign + 1]} ${amount} of ${key}`,
    );
    return texts.sort().join(' and ') || 'nothing';
  }

  private run<Row>(sql: Sql, name: string, text: string, values: readonly unknown[]): Promise<Row[]> {
    return sql.run<Row>({ name: `${this.tables.schema}-repair-${name}`, text }, values);
  }
}

function cancels(one: Entry, other: Entry): boolean {
  const isSameBranch = owningBranchOf(one) === owningBranchOf(other);
  return isSameBranch && one.key === other.key && one.amount === other.amount && one.sign * other.sign < 0;
}

/** Returns the entries that no opposite entry cancels. */
function withoutPairs(entries: readonly Entry[]): Entry[] {
  const standing: Entry[] = [];
  for (const entry of entries) {
    const index = standing.findLastIndex((other) => cancels(other, entry));
    if (index < 0) standing.push(entry);
    else standing.splice(index, 1);
  }
  return standing;
}

function totalOf(entries: readonly Entry[], key: string): number {
  const ofKey = entries.filter((entry) => entry.key === key);
  return ofKey.reduce((sum, { sign, amount }) => sum + (sign < 0 ? -amount : amount), 0);
}
