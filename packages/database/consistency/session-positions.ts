import { hash } from 'node:crypto';
import { startPosition, type Position } from '../postgres/position.js';
import type { CurrentWal } from './current-wal.js';

/**
 * What a session's positions in one cluster may not cover, as bits. A read that needs it asks the primary for its
 * position, which covers everything that came before. Only a shop with several clusters has gaps.
 */
export const gap = {
  /** A write of the session whose position no service has reported. */
  writes: 1,
  /** Data that the session has seen before it was copied to this cluster. */
  reads: 2,
  /** Writes on which the data depends that the session has written or seen in another cluster. */
  causes: 4,
} as const;
const allGaps = gap.writes | gap.reads | gap.causes;

/** The positions of a session in the log of one cluster. */
export interface ClusterPositions {
  /** Upper bound of the session's writes. */
  readonly written: Position;
  /** Upper bound of the data that the session has seen. */
  readonly seen: Position;
  readonly gaps: number;
}

/** Id of the cluster of a shop that has only one. */
export const onlyCluster = 0;

/** A token has four bytes for the name of a cluster, so that many tokens fit into one header. */
export function clusterIdOf(name: string | undefined): number {
  return name === undefined ? onlyCluster : Math.max(1, hash('sha256', name, 'buffer').readUInt32BE());
}

/** The logs that a process knows, by the id of their cluster. */
export type KnownLogs = ReadonlyMap<number, CurrentWal>;

/** The positions of a session in all clusters. Positions in different clusters cannot be compared. */
export class SessionPositions {
  /**
   * @param stage of a shop with several clusters, or 0 with one. Another stage may have its data in other clusters.
   * @param otherGaps the gaps in the clusters without an entry
   */
  constructor(
    readonly stage: number,
    readonly entries = new Map<number, ClusterPositions>(),
    public otherGaps = 0,
  ) {}

  of(cluster: number): ClusterPositions {
    return this.entries.get(cluster) ?? { written: startPosition, seen: startPosition, gaps: this.otherGaps };
  }

  /** A copy that is valid at `stage`. The data of another stage may have been copied, to unknown positions. */
  at(stage: number): SessionPositions {
    if (stage === this.stage) return new SessionPositions(stage, new Map(this.entries), this.otherGaps);
    const isEmpty = this.entries.size === 0 && this.otherGaps === 0;
    return new SessionPositions(stage, new Map(), isEmpty ? 0 : allGaps);
  }

  /** Raises one position in a cluster. @param closed the gaps that this position covers */
  raise(
    cluster: number,
    which: 'written' | 'seen',
    position: Position,
    closed: number,
    logs: KnownLogs,
  ): void {
    const before = this.of(cluster);
    const added = { written: startPosition, seen: startPosition, gaps: 0, [which]: position };
    this.entries.set(cluster, union({ ...before, gaps: before.gaps & ~closed }, added, logs.get(cluster)));
  }

  /** Adds gaps to all clusters but one. */
  open(gaps: number, except?: number): void {
    this.otherGaps |= gaps;
    for (const [cluster, positions] of this.entries)
      if (cluster !== except) this.entries.set(cluster, { ...positions, gaps: positions.gaps | gaps });
  }

  /** The positions that cover both. */
  union(other: SessionPositions, logs: KnownLogs): SessionPositions {
    const stage = Math.max(this.stage, other.stage);
    const [left, right] = [this.at(stage), other.at(stage)];
    const both = new SessionPositions(stage, new Map(), left.otherGaps | right.otherGaps);
    for (const cluster of new Set([...left.entries.keys(), ...right.entries.keys()]))
      both.entries.set(cluster, union(left.of(cluster), right.of(cluster), logs.get(cluster)));
    return both;
  }
}

function union(
  one: ClusterPositions,
  other: ClusterPositions,
  wal: CurrentWal | undefined,
): ClusterPositions {
  const gaps = one.gaps | other.gaps;
  if (wal !== undefined)
    return { written: wal.later(one.written, other.written), seen: wal.later(one.seen, other.seen), gaps };
  const [written, coversWrites] = laterInUnknownLog(one.written, other.written);
  const [seen, coversReads] = laterInUnknownLog(one.seen, other.seen);
  return { written, seen, gaps: gaps | (coversWrites ? 0 : gap.writes) | (coversReads ? 0 : gap.reads) };
}

/**
 * A position, and whether it covers both. Only a process with a database in the cluster knows whether a failover has
 * lost the position of the earlier epoch. So that one is kept for it.
 */
function laterInUnknownLog(one: Position, other: Position): [Position, boolean] {
  if (one.lsn === startPosition.lsn) return [other, true];
  if (other.lsn === startPosition.lsn) return [one, true];
  if (one.epoch === other.epoch) return [one.lsn > other.lsn ? one : other, true];
  return [one.epoch < other.epoch ? one : other, false];
}
