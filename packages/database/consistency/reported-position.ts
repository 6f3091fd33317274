import { policyOf } from '../layout-policy.js';
import type { Database } from '../postgres/database.js';
import { formatLsn, parseLsn, type Position } from '../postgres/position.js';
import type { RequestReads } from './request-reads.js';
import { clusterIdOf } from './session-positions.js';

/** The position of a cluster's primary after a write, as one service tells it to another: `account 2 0/16B374D8`. */
export type ReportedPosition = string;

const pattern = /^(\S+) (\d{1,9}) ([0-9A-F]{1,8}\/[0-9A-F]{1,8})$/;

/** Whether another service needs the positions of this database for its tokens, and cannot read them itself. */
export function reportsPositions({
  cluster,
  isReplicated,
}: Partial<Pick<Database, 'cluster' | 'isReplicated'>>): boolean {
  return !policyOf({ cluster }).sharesPositions && isReplicated === true;
}

/** Undefined if the primary has failed since the write. @param epoch of the database before the write */
export async function reportPosition(
  database: Partial<Pick<Database, 'cluster' | 'position'>>,
  epoch: number,
): Promise<ReportedPosition | undefined> {
  const position = await database.position?.().catch(() => undefined);
  return position?.epoch === epoch ? `${database.cluster} ${epoch} ${formatLsn(position.lsn)}` : undefined;
}

/** Adds the position to the token of the request, if there is one. */
export function noteReportedPosition(
  reads: RequestReads | undefined,
  reported: ReportedPosition | undefined,
): void {
  const [, cluster, epoch, lsn] = pattern.exec(reported ?? '') ?? [];
  if (reads === undefined || lsn === undefined) return;
  const position: Position = { epoch: Number(epoch), lsn: parseLsn(lsn) };
  reads.hasWritten(clusterIdOf(cluster), position);
}
