/** The gids from `first` to `last`, both included. As UUIDs in lower case, they sort here as they do in PostgreSQL. */
export interface GidRange {
  readonly first: string;
  readonly last: string;
}

export const allGids: GidRange = {
  first: '00000000-0000-0000-0000-000000000000',
  last: 'ffffffff-ffff-ffff-ffff-ffffffffffff',
};

export function gidAfter(gid: string): string {
  return toGid(toNumber(gid) + 1n);
}

export function gidBefore(gid: string): string {
  return toGid(toNumber(gid) - 1n);
}

/** The lowest gid of a millisecond: a UUIDv7 begins with its time (RFC 9562, section 5.7). */
export function firstGidAt(epochMs: number): string {
  return toGid(BigInt(Math.max(0, Math.floor(epochMs))) << 80n);
}

export function minGid(gids: readonly string[]): string {
  return gids.reduce((lowest, gid) => (gid < lowest ? gid : lowest));
}

function toNumber(gid: string): bigint {
  return BigInt(`0x${gid.replaceAll('-', '')}`);
}

function toGid(value: bigint): string {
  return value
    .toString(16)
    .padStart(32, '0')
    .replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
}
