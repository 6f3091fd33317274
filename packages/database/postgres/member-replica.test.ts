import { describe, expect, it } from '@jest/globals';
import { MemberReplica } from './member-replica.js';
import type { ServerPool } from './server-pool.js';

const statement = { name: 'number-read', text: 'SELECT 1' };

/** A replica that replays from 0/10 to 0/20 while it runs a statement. */
function advancingReplica(duringRead: (replica: MemberReplica) => void = () => undefined): MemberReplica {
  const pool = {
    between: async () => {
      duringRead(replica);
      return { before: [{ lsn: '0/10', epoch: '1' }], rows: [], after: [{ lsn: '0/20', epoch: '1' }] };
    },
  };
  const replica: MemberReplica = new MemberReplica({
    name: 'postgres-2',
    pool: () => pool as unknown as ServerPool,
  });
  return replica;
}

describe('a replica', () => {
  // Otherwise the next monotonic read of the session would skip a lagging replica that can answer it.
  it('is known to have replayed the position that its read gives to a session', async () => {
    const replica = advancingReplica();
    const { after } = await replica.runPositioned(statement, []);
    expect(after).toEqual({ epoch: 1, lsn: 0x20n });
    expect(replica.replayed).toEqual(after);
  });

  it('learns no position from a read that began before the server was lost', async () => {
    const replica = advancingReplica((lost) => lost.forget());
    await replica.runPositioned(statement, []);
    expect(replica.replayed.lsn).toBe(0n);
  });
});
