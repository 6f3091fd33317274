import type { CloseGidsReply, CloseGidsRequest } from '#generated/tristate/retention/v1/retention.js';
import type { Sql, Statement } from '#database/postgres/sql.js';
import { allGids, firstGidAt, gidBefore, minGid } from '#transactions/retention/gid-range.js';
import { participantTables } from '#transactions/retention/participant-tables.js';
import { PostgresRecords } from '#transactions/retention/postgres-records.js';

const unsettled = `
    SELECT id AS gid FROM orders.orders, asked
    WHERE id BETWEEN $1 AND $2
      AND (status = 'PENDING' OR NOT (has_coordinator OR protocol IN ('local', 'best-effort'))
        OR id IN (SELECT order_id FROM orders.unacknowledged))`;

const readClock: Statement<{ now: Date }> = { name: 'orders-retention-clock', text: 'SELECT now()' };

const latestBefore: Statement<{ id: string }> = {
  name: 'orders-retention-latest',
  text: 'SELECT id FROM orders.orders WHERE id < $1 ORDER BY id DESC LIMIT 1',
};

const close: Statement<unknown> = { name: 'orders-retention-close', text: 'SELECT orders.close_ids($1)' };

/** The working records of the order service. An order is its own fence, and is never deleted. */
export class OrderRecords extends PostgresRecords {
  constructor(shards: readonly Sql[]) {
    super(shards, participantTables('orders', unsettled));
  }

  /** Uses the slowest clock, and stops at an existing gid. So a clock that is ahead cannot close future ids. */
  async closeGids({ retentionMs, latestOfOther }: CloseGidsRequest): Promise<CloseGidsReply> {
    const clocks = await this.runOnAll(readClock, []);
    const nowMs = Math.min(Date.now(), ...clocks.map(({ now }) => now.getTime()));
    const firstKept = firstGidAt(nowMs - retentionMs);
    const expired = (await this.runOnAll(latestBefore, [firstKept])).map(({ id }) => id);
    if (latestOfOther !== undefined && firstKept > allGids.first)
      expired.push(minGid([latestOfOther, gidBefore(firstKept)]));
    const last = expired.sort().at(-1);
    if (last !== undefined) await this.runOnAll(close, [last]);
    return { last: last ?? '' };
  }
}
