import type { Database } from '#database/postgres/database.js';
import type { Members } from '#database/postgres/members.js';
import type { Session, Sql } from '#database/postgres/sql.js';

/** What a participant needs of its database. The simulator has one in memory. */
export interface BranchDatabase
  extends Sql, Partial<Pick<Database, 'cluster' | 'isReplicated' | 'position'>> {
  readonly poolSize: number;
  readonly members: Pick<Members, 'epoch' | 'onEpoch'>;
  /** Runs a command without parameters, and returns its command tag. `name` is its label in the metrics. */
  command(name: string, text: string): Promise<string>;
  /** Reserves a connection for `work`. After an error, its transaction is rolled back. */
  session<T>(work: (session: Session) => Promise<T>): Promise<T>;
}
