import type { BatchRow } from '#transactions/participant/fence.js';
import type { LockOwner } from './lock-table.js';

/** A row of the fence. */
export interface FenceRow {
  readonly state: Exclude<BatchRow['state'], 'waiting'>;
  readonly code: string | null;
  readonly sinceMs: number;
}

/** PREPARE TRANSACTION: the work of a branch is done but not visible, and its locks are held. */
export interface Prepared extends LockOwner {
  readonly gid: number;
  readonly name: string;
  readonly sinceMs: number;
}

/** Work in a transaction that is still open: the result of each branch. */
export type OpenWork = Map<number, BatchRow>;
