import { beforeEach, describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { type ClusterModel, plainPositions } from './cluster-for-test.js';
import { ClientModel, ShopModel, tokens } from './shop-for-test.js';

describe('a read', () => {
  let shop: ShopModel;
  let client: ClientModel;
  let cluster: ClusterModel;

  beforeEach(() => {
    shop = new ShopModel();
    client = new ClientModel();
    ({ cluster } = shop);
  });

  const delay = (): void => {
    for (const server of cluster.servers) {
      server.stuck = true;
      server.lagMs = 3_000;
    }
  };

  it('returns a stale value from a lagging replica, under eventual', async () => {
    delay();
    await shop.write(client);
    expect(await shop.read(new ClientModel(), 'eventual')).toEqual({
      version: 0,
      from: expect.stringMatching(/^postgres-[23]$/),
    });
  });

  it.each(['strong', 'read-your-writes', 'causal', 'read-your-writes;strategy=window'])(
    'of the client’s own write uses the primary while replicas lag, under %s',
    async (level) => {
      delay();
      await shop.write(client);
      expect(await shop.read(client, level)).toMatchObject({ version: 1, from: 'postgres-1' });
    },
  );

  it.each(['read-your-writes', 'causal'])(
    'of the client’s own write uses a replica that has replayed it, under %s',
    async (level) => {
      await shop.write(client);
      expect(await shop.read(client, level)).toMatchObject({
        version: 1,
        from: expect.not.stringMatching('-1'),
      });
      cluster.servers.forEach((server) => cluster.replay(server, 1, true));
      expect(await shop.read(client, level)).toMatchObject({
        version: 1,
        from: expect.not.stringMatching('-1'),
      });
    },
  );

  it('of the client’s own data uses the primary without a session token', async () => {
    for (const level of ['read-your-writes', 'read-your-writes;strategy=window', 'causal']) {
      expect(await shop.read(new ClientModel(), level, true)).toMatchObject({ from: 'postgres-1' });
    }
    expect(await shop.read(client, 'read-your-writes', false)).toMatchObject({
      from: expect.not.stringMatching('-1'),
    });
  });

  it('under the strategy primary, uses the primary only for the client’s own data', async () => {
    const level = 'read-your-writes;strategy=primary';
    await shop.write(client);
    expect(await shop.read(client, level, true)).toMatchObject({ from: 'postgres-1' });
    expect(await shop.read(client, level, false)).toMatchObject({ from: expect.not.stringMatching('-1') });
  });

  it('uses the same replica for an account until that fails, under monotonic', async () => {
    const names = new Set<string | undefined>();
    for (let turn = 0; turn < 6; turn += 1) names.add((await shop.read(client, 'monotonic')).from);
    expect(names.size).toBe(1);
    const [name] = names;
    const gone = cluster.servers.find((server) => server.name === name);
    if (gone !== undefined) gone.broken = true;
    const other = (await shop.read(client, 'monotonic')).from;
    expect(other).toMatch(/^postgres-[23]$/);
    expect(other).not.toBe(name);
  });

  it('is distributed evenly over the replicas, under eventual', async () => {
    const from = [];
    for (let turn = 0; turn < 4; turn += 1) from.push((await shop.read(client, 'eventual')).from);
    expect(from.toSorted()).toEqual(['postgres-2', 'postgres-2', 'postgres-3', 'postgres-3']);
  });

  it('uses the primary if no replica responds', async () => {
    await shop.write(client);
    for (const server of cluster.servers) server.broken = true;
    for (const level of ['eventual', 'monotonic', 'causal', 'read-your-writes'])
      expect(await shop.read(client, level)).toMatchObject({ version: 1, from: 'postgres-1' });
  });

  it('succeeds without a primary if a replica is proven to be recent enough', async () => {
    await shop.write(client);
    cluster.servers.forEach((server) => cluster.replay(server, 1, true));
    cluster.primary = undefined;
    for (const level of ['eventual', 'monotonic', 'causal', 'read-your-writes'])
      expect(await shop.read(client, level)).toMatchObject({ version: 1 });
    expect(await shop.read(client, 'strong')).toMatchObject({ code: 'no-primary' });
  });

  it('may use a replica with the current position of the primary, under strong with remote_apply', async () => {
    cluster.synchronous = 'remote_apply';
    await shop.write(client);
    expect(await shop.read(client, 'strong')).toMatchObject({
      version: 1,
      from: expect.not.stringMatching('-1'),
    });
    delay();
    await shop.write(client);
    expect(await shop.read(client, 'strong')).toMatchObject({ version: 2, from: 'postgres-1' });
  });

  it('is rejected if a failover has lost a write of its session', async () => {
    delay();
    await shop.write(client);
    const after = cluster.replicaAt(0);
    cluster.promote(after);
    expect(await shop.read(client, 'eventual')).toMatchObject({ code: 'session-lost' });
    expect(await shop.write(client)).toMatchObject({ code: 'session-lost' });
    client.session = undefined;
    expect(await shop.read(client, 'causal')).toMatchObject({ version: 0 });
  });

  it('of a write with an unknown position waits for the primary, and is rejected after a failover', async () => {
    await shop.write(client, () => (cluster.primary = undefined));
    for (const server of cluster.servers) cluster.replay(server, 9, true);
    expect(await shop.read(client, 'causal')).toMatchObject({ code: 'no-primary' });
    const unplaced = client.session;
    cluster.primary = 'postgres-1';
    expect(await shop.read(client, 'causal')).toMatchObject({ version: 1 });
    cluster.promote(cluster.replicaAt(0));
    expect(await shop.read(client, 'causal')).toMatchObject({ version: 1 });
    client.session = unplaced;
    expect(await shop.read(client, 'causal')).toMatchObject({ code: 'session-lost' });
  });

  it('is rejected if a failover happened before the position of the write was known', async () => {
    delay();
    await shop.write(client, () => cluster.promote(cluster.replicaAt(0)));
    expect(await shop.read(client, 'causal')).toMatchObject({ code: 'session-lost' });
  });

  it('accepts the session of an earlier epoch if its writes survived the failover', async () => {
    await shop.write(client);
    const [one, other] = [cluster.replicaAt(0), cluster.replicaAt(1)];
    cluster.replay(one, 1, true);
    other.stuck = true;
    other.lagMs = 3_000;
    cluster.promote(one);
    // The second replica is also in the new epoch, but has not replayed the write of the previous one.
    const answer = await shop.read(client, 'causal');
    expect(answer.version).toBe(1);
    expect(answer.from).not.toBe(other.name);
  });

  it.each<[string, (client: ClientModel) => string]>([
    ['session-invalid', () => 'nonsense'],
    ['session-invalid', ({ session = '' }) => `${session}, nonsense`],
    ['session-invalid', ({ session = '' }) => Array.from({ length: 33 }, () => session).join()],
    [
      'session-lost',
      () => {
        const beyond = { epoch: 1, lsn: 10n ** 15n };
        const session = { account: undefined, positions: plainPositions(beyond, beyond), wroteAtMs: 0 };
        return tokens.issue(session);
      },
    ],
  ])('is rejected as %s with an invalid session', async (code, session) => {
    await shop.write(client);
    client.session = session(client);
    expect(await shop.read(client, 'eventual')).toMatchObject({ code });
  });

  it('accepts several sessions of one account, and rejects that of another account', async () => {
    const stranger = new ClientModel();
    await shop.write(stranger);
    await shop.write(client);
    const first = client.session;
    await shop.write(client);
    delay();
    client.session = [client.session, first].join(', ');
    expect(await shop.read(client, 'causal')).toMatchObject({ version: 3 });
    client.session = stranger.session;
    expect(await shop.read(client, 'causal')).toMatchObject({ code: 'session-foreign' });
  });
});

describe('the consistency levels, in any history of writes, delays and failovers', () => {
  const levels = ['strong', 'read-your-writes', 'monotonic', 'causal', 'eventual'] as const;
  const step = fc.oneof(
    { weight: 4, arbitrary: fc.record({ do: fc.constant('write' as const), client: fc.nat(2) }) },
    {
      weight: 8,
      arbitrary: fc.record({
        do: fc.constant('read' as const),
        client: fc.nat(2),
        level: fc.constantFrom(...levels),
        own: fc.boolean(),
      }),
    },
    {
      weight: 4,
      arbitrary: fc.record({
        do: fc.constant('replay' as const),
        replica: fc.nat(1),
        steps: fc.nat(5),
        isHeard: fc.boolean(),
        stuck: fc.boolean(),
        lagMs: fc.constantFrom(0, 50, 3_000),
        broken: fc.boolean(),
      }),
    },
    { weight: 1, arbitrary: fc.record({ do: fc.constant('promote' as const), replica: fc.nat(1) }) },
    { weight: 1, arbitrary: fc.record({ do: fc.constant('primary' as const), gone: fc.boolean() }) },
    { weight: 1, arbitrary: fc.record({ do: fc.constant('mode' as const), remoteApply: fc.boolean() }) },
  );
  type Step = typeof step extends fc.Arbitrary<infer Value> ? Value : never;

  /** Latest versions that a client has written and seen in its session. */
  class Witness extends ClientModel {
    wrote = 0;
    saw = 0;
    /** Epoch in which the session began. */
    since = 1;
    startOver(epoch: number): void {
      this.session = undefined;
      this.wrote = 0;
      this.saw = 0;
      this.since = epoch;
    }
  }

  async function perform(shop: ShopModel, clients: readonly Witness[], one: Step): Promise<void> {
    const { cluster } = shop;
    switch (one.do) {
      case 'write': {
        const client = clients[one.client] as Witness;
        const answer = await shop.write(client);
        if (answer.version === undefined) return judgeRefusal(cluster, client, answer.code);
        client.wrote = answer.version;
        return;
      }
      case 'read': {
        const client = clients[one.client] as Witness;
        const answer = await shop.read(client, one.level, one.own);
        if (answer.version === undefined) return judgeRefusal(cluster, client, answer.code);
        const minVersion = {
          strong: cluster.latest,
          'read-your-writes': client.wrote,
          monotonic: client.saw,
          causal: Math.max(client.wrote, client.saw),
          eventual: 0,
        }[one.level];
        expect(answer.version).toBeGreaterThanOrEqual(minVersion);
        // A lost write causes an error, even if there are later writes of other clients.
        expect([client.wrote, client.saw].filter((version) => !cluster.isThere(version))).toEqual([]);
        if (answer.session !== undefined) client.saw = Math.max(client.saw, answer.version);
        return;
      }
      case 'replay': {
        const server = cluster.replicaAt(one.replica);
        Object.assign(server, { stuck: one.stuck, lagMs: one.lagMs, broken: one.broken });
        cluster.replay(server, one.steps, one.isHeard);
        return;
      }
      case 'promote':
        return cluster.promote(cluster.replicaAt(one.replica));
      case 'primary':
        cluster.primary = one.gone ? undefined : (cluster.primary ?? 'postgres-1');
        return;
      case 'mode':
        cluster.synchronous = one.remoteApply ? 'remote_apply' : 'none';
    }
  }

  /**
   * A read may be rejected only without a primary or after a loss. The lost position may belong to no write, for
   * example to the record of a promotion. In this case there was a failover.
   */
  function judgeRefusal(cluster: ClusterModel, client: Witness, code: string | undefined): void {
    if (code === 'session-lost') {
      const isAllThere = cluster.isThere(client.wrote) && cluster.isThere(client.saw);
      expect(isAllThere && cluster.epoch === client.since).toBe(false);
      client.startOver(cluster.epoch);
    } else {
      expect([code, cluster.primary]).toEqual(['no-primary', undefined]);
    }
  }

  it('keep their guarantees', async () => {
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 60 }), async (steps) => {
        const shop = new ShopModel();
        const clients = [new Witness(), new Witness(), new Witness()];
        for (const one of steps) await perform(shop, clients, one);
      }),
      { numRuns: 200 },
    );
  });
});
