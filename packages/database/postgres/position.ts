/**
 * A position in the write-ahead log of the cluster. Every promotion begins a new epoch (a timeline in
 * PostgreSQL). Its log continues at the position of the promoted replica. Later writes of the old primary are
 * lost.
 */
export interface Position {
  /** 0 without the database failover, until the server is replaced by a replica. */
  readonly epoch: number;
  readonly lsn: bigint;
}

export const startPosition: Position = { epoch: 0, lsn: 0n };

/** @param text as PostgreSQL writes a pg_lsn, for example 16/B374D848 */
export function parseLsn(text: string): bigint {
  const [high = '', low = ''] = text.split('/');
  return BigInt(`0x${high}${low.padStart(8, '0')}`);
}

export function formatLsn(lsn: bigint): string {
  return `${(lsn >> 32n).toString(16)}/${(lsn & 0xffffffffn).toString(16)}`.toUpperCase();
}

/** Whether a server at `position` shows the writes up to `other`, if none were lost. */
export function isAtLeast(position: Position, other: Position): boolean {
  return position.epoch > other.epoch || (position.epoch === other.epoch && position.lsn >= other.lsn);
}

export function later(one: Position, other: Position): Position {
  return isAtLeast(one, other) ? one : other;
}
