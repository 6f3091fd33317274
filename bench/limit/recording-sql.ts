import type { Sql, Statement } from '#database/postgres/database.js';

export interface RecordedStatement {
  readonly name: string;
  readonly text: string;
  readonly values: readonly unknown[];
}

/** Records each statement without running it, and returns the row of a successful one. */
export class RecordingSql implements Sql {
  readonly statements: RecordedStatement[] = [];

  async run<Row>({ name, text }: Statement<Row>, values: readonly unknown[]): Promise<Row[]> {
    this.statements.push({ name, text, values });
    const [ids] = values;
    const id = Array.isArray(ids) ? (ids[0] as unknown) : ids;
    return [{ id, place: 1, state: 'applied', code: null, status: 'PENDING' }] as Row[];
  }
}
