import { AsyncLocalStorage } from 'node:async_hooks';
import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { Counter } from 'prom-client';
import { ClusterModel, latestWrite } from './cluster-for-test.js';
import { ConsistentReader } from './consistent-reader.js';
import { noteReportedPosition, reportPosition } from './reported-position.js';
import type { RequestReads } from './request-reads.js';
import { SessionTokens } from './session-token.js';
import { Sessions } from './sessions.js';

const config = {
  level: 'eventual',
  readYourWrites: 'token',
  windowMs: 1,
  waitMs: 100,
  replicated: true,
  hasKey: true,
} as const;
const tokens = new SessionTokens('k'.repeat(64));
const currentRequest = new AsyncLocalStorage<RequestReads>();
const counter = new Counter({
  name: 'reads',
  help: 'reads',
  labelNames: ['level', 'from', 'outcome'],
  registers: [],
});
const metrics = { reads: counter, readsGivenUp: counter, readWaits: counter };

/** A service with a cluster of its own, whose replica replays only when it is told to. */
class Service {
  readonly cluster = new ClusterModel(1);
  readonly replica = this.cluster.replicaAt(0);
  private readonly sessions: Sessions;
  private readonly reader: ConsistentReader;

  constructor(name: string | undefined, stage = 10) {
    const { database } = this.cluster;
    database.cluster = name;
    this.replica.stuck = true;
    this.sessions = new Sessions([database], { ...config, stage }, tokens, () => undefined);
    this.reader = new ConsistentReader(database, config, metrics, () => currentRequest.getStore());
  }

  async read(consistency: string, session: string | undefined) {
    const reads = this.sessions.begin({ consistency, session, bearer: undefined });
    await this.sessions.check(reads);
    const [row] = await currentRequest.run(reads, () => this.reader.run(latestWrite, []));
    const headers = this.sessions.headersOf(reads);
    return { version: row?.version ?? -1, from: headers['X-Read-From'], session: headers['X-Session'] };
  }

  /** Writes here and at the participants, and returns the token. */
  async write(session?: string, participants: readonly Service[] = [], reports = true) {
    const reads = this.sessions.begin({ consistency: undefined, session, bearer: undefined });
    for (const { cluster } of participants) {
      cluster.write();
      if (reports) noteReportedPosition(reads, await reportPosition(cluster.database, cluster.epoch));
    }
    this.cluster.write();
    const writes = { databases: [this.cluster.database], isRemote: participants.length > 0 };
    return (await this.sessions.headersAfterWrite(reads, writes))['X-Session'];
  }

  catchUp(): void {
    this.cluster.replay(this.replica, 1_000, true);
  }
}

const newShop = () => ({
  order: new Service('orders'),
  account: new Service('account'),
  inventory: new Service('inventory'),
});

describe('a session in a shop with several clusters', () => {
  it.each([true, false])('reads its write in another service during lag (reported: %s)', async (reports) => {
    const { order, account } = newShop();
    const session = await order.write(undefined, [account], reports);
    expect(await account.read('eventual', session)).toMatchObject({ version: 0 });
    expect(await account.read('read-your-writes', session)).toMatchObject({ version: 1, from: 'postgres-1' });
  });

  it('needs no primary for a reported position, and asks it once for a missing one', async () => {
    const { order, account, inventory } = newShop();
    const session = await order.write(await order.write(undefined, [inventory], false), [account]);
    const placed = (await inventory.read('read-your-writes', session)).session;
    for (const service of [account, inventory]) {
      service.catchUp();
      service.cluster.primary = undefined;
      service.cluster.servers.shift();
      expect(await service.read('read-your-writes', placed)).toMatchObject({
        version: 1,
        from: 'postgres-2',
      });
    }
    await expect(inventory.read('read-your-writes', session)).rejects.toMatchObject({ code: 'no-primary' });
  });

  it('is lost only in the cluster that has lost its write, also after a later write there', async () => {
    const { order, account, inventory } = newShop();
    const first = await order.write(undefined, [account, inventory]);
    account.cluster.promote(account.replica);
    for (const session of [first, await order.write(first, [account, inventory])]) {
      await expect(account.read('read-your-writes', session)).rejects.toMatchObject({ code: 'session-lost' });
      expect((await inventory.read('read-your-writes', session)).version).toBe(inventory.cluster.latest);
    }
  });

  it('sees at the level causal what the data of another cluster depends on', async () => {
    const { order, account } = newShop();
    const before = (await account.read('causal', undefined)).session;
    await order.write(undefined, [account]);
    order.catchUp();
    const seen = await order.read('causal', before);
    expect([seen.version, (await account.read('causal', seen.session)).version]).toEqual([1, 1]);
  });

  describe.each([
    ['one cluster', undefined, 7],
    ['an earlier stage', 'account', 9],
  ])('with a token of %s', (_, name, stage) => {
    it.each(['read-your-writes', 'monotonic', 'causal'])(
      'reads the copied data at the level %s',
      async (level) => {
        const former = new Service(name, stage);
        // Its positions lie far beyond those of the new cluster.
        for (let write = 0; write < 50; write += 1) former.cluster.write();
        const session = await former.write();
        const { account, order } = newShop();
        account.cluster.write();
        const read = await account.read(level, await order.write(session));
        expect(read.version).toBe(1);
        account.catchUp();
        expect(await account.read(level, read.session)).toMatchObject({ version: 1, from: 'postgres-2' });
      },
    );
  });

  it('keeps each guarantee under random writes and lag, also with the tokens of parallel requests', async () => {
    const step = fc.record({
      does: fc.constantFrom(
        'order',
        'write',
        'other writes',
        'replay',
        'read-your-writes',
        'monotonic',
        'causal',
      ),
      at: fc.nat(2),
      flag: fc.boolean(),
    });
    const run = fc.property(fc.array(step, { maxLength: 40, size: 'max' }), async (steps) => {
      const services = Object.values(newShop());
      const [written, seen] = [services.map(() => 0), services.map(() => 0)];
      const stale: string[] = [];
      let session: string | undefined;
      for (const { does, at, flag } of steps) {
        const service = services[at] as Service;
        if (does === 'other writes') service.cluster.write();
        else if (does === 'replay') service.cluster.replay(service.replica, 1, flag);
        else if (does === 'order' || does === 'write') {
          const others = does === 'order' ? services.filter((one) => one !== service) : [];
          session = await service.write(session, others, flag);
          for (const one of [service, ...others]) written[services.indexOf(one)] = one.cluster.latest;
        } else {
          const read = await service.read(does, session);
          const least = Math.max(
            does === 'monotonic' ? 0 : (written[at] ?? 0),
            does === 'read-your-writes' ? 0 : (seen[at] ?? 0),
          );
          if (read.version < least) stale.push(does);
          if (read.session !== undefined) seen[at] = Math.max(seen[at] ?? 0, read.version);
          session =
            flag && session !== undefined && session.length < 3_000
              ? `${session},${read.session}`
              : read.session;
        }
      }
      expect(stale).toEqual([]);
    });
    await fc.assert(run, { numRuns: 60 });
  });
});
