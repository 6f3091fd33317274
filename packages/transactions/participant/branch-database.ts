import type { Database } from '#database/postgres/database.js';
import type { PrimaryAccess } from '#database/postgres/durability.js';
import type { Members } from '#database/postgres/members.js';

/** What a participant needs of its database. The simulator has one in memory. */
export interface BranchDatabase
  extends PrimaryAccess, Partial<Pick<Database, 'cluster' | 'isReplicated' | 'position'>> {
  readonly poolSize: number;
  readonly members: Pick<Members, 'epoch' | 'onEpoch' | 'outages'>;
}
