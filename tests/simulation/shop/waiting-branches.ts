import { preCommittedTimeoutMs, waitingTimeoutMs } from '#protocols/commit/three-phase-commit/participant.js';
import { gidOf } from './orders-to-place.js';
import type { ParticipantDatabase } from './participant-database.js';

/** Time after which a participant reports a branch of 2PC or TCC as in doubt. */
const inDoubtAfterMs = 3_000;

/** Rows of the branches that have waited too long for a decision, for the scanner of a participant. */
export function findWaiting(database: ParticipantDatabase, nowMs: number): object[] {
  const { branch, prepared, fences, markers, tried } = database;
  const isLate = (sinceMs: number, ms: number): boolean => nowMs - sinceMs > ms;
  const rows: object[] = [];
  for (const { gid, name, sinceMs } of prepared.values()) {
    const isThreePhase = name.endsWith('/3pc');
    const marker = markers.get(gid);
    const isWaiting = !isThreePhase
      ? isLate(sinceMs, inDoubtAfterMs)
      : marker === undefined
        ? isLate(sinceMs, waitingTimeoutMs)
        : marker.state !== 'pre-committed' || isLate(marker.sinceMs, preCommittedTimeoutMs);
    if (!isWaiting) continue;
    rows.push({ kind: isThreePhase ? 'three-phase' : 'prepared', gid: gidOf(gid), branch });
  }
  for (const gid of tried) {
    const fence = fences.get(gid);
    if (fence !== undefined && isLate(fence.sinceMs, inDoubtAfterMs))
      rows.push({ kind: 'tried', gid: gidOf(gid), branch });
  }
  return rows;
}
