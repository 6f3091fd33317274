import { once } from 'node:events';
import { mkdirSync } from 'node:fs';
import path from 'node:path';
import { createServer } from 'node:tls';
import { afterEach, describe, expect, it } from '@jest/globals';
import { Redis } from 'ioredis';
import { pino } from 'pino';
import { CacheStore } from '#cache/cache-store.js';
import { Cache } from '#cache/cache.js';
import type { AllIds } from '#cache/cache-options.js';
import { startPosition, type Position } from '#database/postgres/position.js';
import { findFreePorts, probePort } from '#launcher/system/ports.js';
import { waitUntil } from '../../e2e/wait-until.js';
import { runsAll } from '../../../support/run/runs-all.js';
import {
  newCachingProcess,
  options,
  SourceForTest,
  type PricedProduct,
  type ProcessForTest,
} from '../cache-for-test.js';
import { MovingAddress } from '../moving-address.js';
import { newMetricsForTest, silent } from '../postgres-for-test.js';
import { withProgram } from '../program-for-test.js';

const deadlineMs = 30_000;
const opened: { close(): unknown }[] = [];
afterEach(() => {
  for (const one of opened.splice(0)) one.close();
});

interface Server {
  readonly port: number;
  readonly unusedPort: number;
  readonly folder: string;
  readonly direct: Redis;
}

async function withRedis(
  work: (server: Server) => Promise<void>,
  args: readonly string[] = [],
  lines: readonly string[] = [],
): Promise<void> {
  const [port = 0, unusedPort = 0] = await findFreePorts(2);
  // A node of a cluster also listens 10,000 ports higher.
  if (args.includes('--cluster-enabled') && (await probePort(port + 10_000)) !== 'free')
    return withRedis(work, args);
  const configuration = ['bind 127.0.0.1', `port ${port}`, ...lines];
  await withProgram({ program: 'redis-server', port, configuration, args }, async (folder) => {
    const direct = new Redis(port, '127.0.0.1', { lazyConnect: true });
    await work({ port, unusedPort, folder, direct }).finally(() => direct.disconnect());
  });
}

function openStore(url: string, logger = silent): CacheStore {
  const store = new CacheStore({ url }, newMetricsForTest(), logger);
  opened.push(store);
  return store;
}

type Change = (server: Server) => Promise<unknown>;
const set =
  (name: string, value: string): Change =>
  ({ direct }) =>
    direct.config('SET', name, value);
const demote: Change = ({ direct, unusedPort }) => direct.replicaof('127.0.0.1', unusedPort);
const breakDisk: Change = async ({ direct, folder }) => {
  mkdirSync(path.join(folder, 'dump.rdb'));
  await direct.config('SET', 'save', '3600 1');
  await direct.bgsave();
  await waitUntil(
    'a failed save',
    deadlineMs,
    async () => (await direct.info()).includes('bgsave_status:err') || undefined,
  );
};

class SourceWithFilter extends SourceForTest {
  private readonly ids = new Set<string>();

  override write(sku: string, priceMinor: number): Position {
    this.ids.add(sku);
    return super.write(sku, priceMinor);
  }

  async allIds(): Promise<AllIds> {
    return { ids: [...this.ids], atLeast: await this.position() };
  }
}

/** As a database without replicas. */
class SourceWithoutPositions extends SourceWithFilter {
  override async load(sku: string) {
    return { ...(await super.load(sku)), atLeast: startPosition, atMost: startPosition };
  }

  override loadLatest(sku: string) {
    return this.load(sku);
  }

  override position(): Promise<Position> {
    return Promise.resolve(startPosition);
  }

  override epoch(): number {
    return 0;
  }
}

const pricesAt = (process: ProcessForTest<PricedProduct>): Promise<unknown[]> =>
  Promise.all(['MUG', 'ABSENT', 'NEW'].map(async (sku) => (await process.read(sku)).value?.priceMinor));

describe('a Redis that refuses writes', () => {
  it.each<[string, Change, Change]>([
    ['OOM', set('maxmemory', '1'), set('maxmemory', '0')],
    ['READONLY', demote, ({ direct }) => direct.replicaof('NO', 'ONE')],
    ['MISCONF', breakDisk, set('save', '')],
    ['NOREPLICAS', set('min-replicas-to-write', '1'), set('min-replicas-to-write', '0')],
  ])('with %s hides no write from any process, during the refusal and after it', (code, refuse, heal) =>
    withRedis(async (server) => {
      const source = new SourceWithFilter();
      source.write('MUG', 990);
      const newProcess = () =>
        newCachingProcess(`redis://127.0.0.1:${server.port}`, (parts) => new Cache(parts, options, source));
      const [reader, writer] = await Promise.all([newProcess(), newProcess()]);
      opened.push(reader, writer);
      await Promise.all([reader.read('MUG'), reader.read('ABSENT')]);
      await waitUntil(
        'a complete filter',
        deadlineMs,
        async () => (await server.direct.hget(`${options.name}@known`, '@complete')) ?? undefined,
      );

      await refuse(server);
      await expect(server.direct.set('key', 'value')).rejects.toThrow(code);
      await writer.cache.announce(['ABSENT', 'NEW']);
      for (const price of [1, 2]) {
        for (const sku of ['MUG', 'ABSENT', 'NEW']) source.write(sku, price);
        await writer.cache.invalidate(['MUG', 'ABSENT', 'NEW']);
        for (const process of [reader, writer])
          expect(await pricesAt(process)).toEqual([price, price, price]);
      }
      expect(reader.store.up).toBe(false);

      // The invalidations that the writer has kept end with it.
      writer.close();
      await heal(server);
      await reader.isUp();
      expect(await pricesAt(reader)).toEqual([2, 2, 2]);
      expect(await reader.read('MUG')).toMatchObject({ from: 'cache', value: { priceMinor: 2 } });
    }),
  );
});

/** A primary, its replica, and a Sentinel that watches them. */
function withSentinel(work: (servers: Record<'primary' | 'replica' | 'sentinel', Server>) => Promise<void>) {
  const withoutDelay = ['repl-diskless-sync-delay 0'];
  const withReplica = (primary: Server) =>
    withRedis(async (replica) => {
      await replica.direct.replicaof('127.0.0.1', primary.port);
      await waitUntil(
        'a replica',
        deadlineMs,
        async () => (await primary.direct.info()).includes('state=online') || undefined,
      );
      const watch = [
        `sentinel monitor shop 127.0.0.1 ${primary.port} 1`,
        'sentinel down-after-milliseconds shop 2000',
        // A Sentinel gives up a failover if its last INFO of the replica is old, and waits twice this time (default:
        // 3 minutes) before the next one.
        'sentinel failover-timeout shop 3000',
      ];
      await withRedis((sentinel) => work({ primary, replica, sentinel }), ['--sentinel'], watch);
    });
  return withRedis(withReplica, [], withoutDelay);
}

describe('Redis under Sentinel', () => {
  /** A Sentinel that got no CPU time for 2 s waits for 30 s. */
  const failoverMs = 100_000;
  const kill: Change = async ({ direct }) => {
    process.kill(Number(/process_id:(\d+)/.exec(await direct.info('server'))?.[1]), 'SIGKILL');
    direct.disconnect();
  };

  // After a kill, Sentinel's own timers decide whether it promotes the replica, so that case runs on demand.
  it.each([
    ...(runsAll ? ['is killed'] : []),
    'hands over while the database is down',
    'hands over without positions',
  ])(
    'hides no write if the primary %s, and its replica lacks the invalidations',
    (fate) =>
      withSentinel(async ({ primary, replica, sentinel }) => {
        const source = fate.endsWith('positions') ? new SourceWithoutPositions() : new SourceWithFilter();
        source.write('MUG', 990);
        const config = {
          url: 'redis://shop',
          sentinels: [sentinel.unusedPort, sentinel.port].map((port) => `127.0.0.1:${port}`),
        };
        const newProcess = () => newCachingProcess(config, (parts) => new Cache(parts, options, source));
        const [reader, writer] = await Promise.all([newProcess(), newProcess()]);
        opened.push(reader, writer);
        await Promise.all([writer.read('MUG'), writer.read('ABSENT')]);
        await waitUntil(
          'a replica with the entry and the filter, which the Sentinel knows',
          deadlineMs,
          async () => {
            const known = String(await sentinel.direct.call('SENTINEL', 'replicas', 'shop')).includes(
              'master-link-status,ok',
            );
            const hasFilter = await replica.direct.hexists(`${options.name}@known`, '@complete');
            return (known && hasFilter && (await replica.direct.get('product:MUG'))) || undefined;
          },
        );

        // The replica cannot log in any more.
        await replica.direct.config('SET', 'masteruser', 'nobody', 'masterauth', 'wrong');
        await primary.direct.call('CLIENT', 'KILL', 'TYPE', 'replica');
        await writer.cache.announce(['ABSENT', 'NEW']);
        for (const sku of ['MUG', 'ABSENT', 'NEW']) source.write(sku, 1);
        await writer.cache.invalidate(['MUG', 'ABSENT', 'NEW']);
        writer.close();
        expect(await replica.direct.get('product:MUG')).toMatch(/^V.*990/);

        if (fate === 'is killed') await kill(primary);
        else {
          if (fate.endsWith('down')) source.failure = new Error('no primary');
          await sentinel.direct.call('SENTINEL', 'failover', 'shop');
        }
        await waitUntil(
          'the promotion',
          failoverMs,
          async () => (await replica.direct.role())[0] === 'master' || undefined,
        );
        await waitUntil('the new primary', failoverMs, async () => {
          const info = await reader.store.run('info', (redis) => redis.info('server'));
          return info?.includes(`tcp_port:${replica.port}`) || undefined;
        });
        source.failure = undefined;
        expect(await pricesAt(reader)).toEqual([1, 1, 1]);
        expect(await reader.read('MUG')).toMatchObject({ from: 'cache', value: { priceMinor: 1 } });
      }),
    2 * failoverMs,
  );

  it('is found by a Sentinel that admits only a named user', () =>
    withSentinel(async ({ primary, sentinel }) => {
      await sentinel.direct.call('ACL', 'SETUSER', 'watcher', 'on', '>secret', '+@all', '&*');
      await sentinel.direct.call('ACL', 'SETUSER', 'default', 'off');
      await primary.direct.call('ACL', 'SETUSER', 'shop', 'on', '>secret', '+@all', '~*', '&*');
      const config = {
        url: 'redis://shop:secret@shop?sentinelUsername=watcher',
        sentinels: [`127.0.0.1:${sentinel.port}`],
      };
      const store = new CacheStore(config, newMetricsForTest(), silent);
      opened.push(store);
      await waitUntil('a write', deadlineMs, () => store.run('set', (redis) => redis.set('key', 'value')));
      expect(await primary.direct.get('key')).toBe('value');
    }));
});

describe('an external Redis', () => {
  it.each(['has vanished', 'is a replica'])('is followed to its new primary if the old one %s', (fate) =>
    withRedis((old) =>
      withRedis(async (successor) => {
        const address = new MovingAddress(old.port);
        const store = openStore(`redis://127.0.0.1:${await address.listen()}`);
        opened.push(address);
        await waitUntil('Redis responds', deadlineMs, () => store.up || undefined);
        address.targetPort = successor.port;
        if (fate === 'has vanished') address.silence();
        else await demote(old);
        await waitUntil('a write', deadlineMs, () => store.run('set', (redis) => redis.set('key', 'value')));
        expect(await successor.direct.get('key')).toBe('value');
      }),
    ),
  );

  it.each([
    ['Redis Sentinel', ['--sentinel']],
    ['Redis Cluster', ['--cluster-enabled', 'yes']],
  ])('is refused at the start if it is a %s', (kind, args) =>
    withRedis(async ({ port }) => {
      const store = openStore(`redis://127.0.0.1:${port}`);
      await expect(store.requireSupported()).rejects.toThrow(`${kind}, which`);
      expect(store.up).toBe(false);
    }, args),
  );

  it('is connected again after the client has given up, as it can during a failover of Sentinel', () =>
    withRedis(async ({ port }) => {
      const store = openStore(`redis://127.0.0.1:${port}`);
      const clientId = () => store.run('client', (redis) => redis.client('ID'));
      const first = await waitUntil('Redis responds', deadlineMs, clientId);
      await store.run('end', (redis) => Promise.resolve(redis.disconnect()));
      expect(await waitUntil('a new connection', deadlineMs, clientId)).not.toBe(first);
    }));

  it('does not prevent the start while it is down, and the log has the cause', async () => {
    const [port = 0] = await findFreePorts(1);
    const lines: string[] = [];
    await openStore(
      `redis://127.0.0.1:${port}`,
      pino({}, { write: (line) => lines.push(line) }),
    ).requireSupported();
    expect(lines).toEqual([expect.stringMatching(/ECONNREFUSED.*Redis cannot be reached/)]);
  });

  it('gets its host name in the TLS handshake', async () => {
    const [port = 0] = await findFreePorts(1);
    const names: string[] = [];
    const server = createServer({
      SNICallback: (name, done) => {
        names.push(name);
        done(new Error('no certificate'));
      },
    });
    opened.push(server);
    await once(server.listen(port, '127.0.0.1'), 'listening');
    openStore(`rediss://localhost:${port}`);
    expect(await waitUntil('a handshake', deadlineMs, () => names[0])).toBe('localhost');
  });
});
