import { preCommittedTimeoutMs, waitingTimeoutMs } from '#protocols/commit/three-phase-commit/participant.js';
import type { Marker } from '#transactions/participant/three-phase-markers.js';
import { gidOf } from './orders-to-place.js';
import type { ParticipantDatabase } from './participant-database.js';

/** Time after which a participant reports a branch of 2PC or TCC as in doubt. */
const inDoubtAfterMs = 3_000;

/** Rows of the branches that have waited too long for a decision, for the scanner of a participant. */
export function findWaiting(database: ParticipantDatabase, nowMs: number): object[] {
  const { branch, prepared, fences, markers, tried } = database;
  const rows: object[] = prepared.size + tried.size > 0 ? [{ kind: 'open' }] : [];
  for (const { gid, name, sinceMs } of prepared.values()) {
    const isThreePhase = name.endsWith('/3pc');
    if (!isWaitingPrepared({ name, sinceMs }, markers.get(gid), nowMs)) continue;
    rows.push({
      kind: isThreePhase ? 'three-phase' : 'prepared',
      gid: gidOf(gid),
      branch,
      ageMs: nowMs - sinceMs,
    });
  }
  for (const gid of tried) {
    const fence = fences.get(gid);
    if (fence !== undefined && isInDoubt(fence.sinceMs, nowMs))
      rows.push({ kind: 'tried', gid: gidOf(gid), branch });
  }
  return rows;
}

export function isInDoubt(sinceMs: number, nowMs: number): boolean {
  return nowMs - sinceMs > inDoubtAfterMs;
}

export function isWaitingPrepared(
  { name, sinceMs }: { readonly name: string; readonly sinceMs: number },
  marker: { readonly state: Marker; readonly sinceMs: number } | undefined,
  nowMs: number,
): boolean {
  if (!name.endsWith('/3pc')) return isInDoubt(sinceMs, nowMs);
  if (marker === undefined) return nowMs - sinceMs > waitingTimeoutMs;
  return marker.state !== 'pre-committed' || nowMs - marker.sinceMs > preCommittedTimeoutMs;
}
