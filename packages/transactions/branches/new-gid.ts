import { randomFillSync } from 'node:crypto';
import { v7 as uuidv7 } from 'uuid';

const bytesOfId = 16;
/** Random bytes for many ids. A call to the generator for each id would be most of its cost. */
const pool = Buffer.alloc(256 * bytesOfId);
let used = pool.length;
let latestMs = 0;
let sequence = 0;

/** A UUIDv7 that is greater than all earlier ones of this process, even if its clock goes back. */
export function newGid(): string {
  if (used === pool.length) {
    randomFillSync(pool);
    used = 0;
  }
  const random = pool.subarray(used, (used += bytesOfId));
  const nowMs = Date.now();
  // A sequence has 32 bits, and begins in their lower half.
  sequence = nowMs > latestMs ? random.readUInt32BE(0) >>> 1 : sequence + 1;
  latestMs = Math.max(latestMs, nowMs);
  return uuidv7({ msecs: latestMs, seq: sequence, random });
}
