import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { findFreePorts } from '#launcher/system/ports.js';
import { TcpProxy } from '#launcher/servers/tcp-proxy/tcp-proxy.js';
import { StoreClient } from '#service-kit/store/store-client.js';
import { StoreLeadership } from '#services/database-failover/adapters/store-leadership.js';
import { waitUntil } from '../e2e/wait-until.js';
import { silent } from './postgres-for-test.js';
import { StoreForTest } from './store-for-test.js';

const deadlineMs = 20_000;

/** A new leader of the store starts each lease again, so that it may outlast an interruption of its holder. */
class ClientWithLongLeases extends StoreClient {
  timeouts = 0;

  override async keepAlive(id: bigint, withinMs: number): ReturnType<StoreClient['keepAlive']> {
    const result = await super.keepAlive(id, withinMs);
    if (result.outcome === 'timeout') this.timeouts += 1;
    return result;
  }

  override grant(_ttl: number, withinMs: number): ReturnType<StoreClient['grant']> {
    return super.grant(60, withinMs);
  }
}

const store = new StoreForTest();
let proxy: TcpProxy;
let client: ClientWithLongLeases;
let leadership: StoreLeadership;
let begun = 0;

beforeAll(async () => {
  await store.start();
  const [listenPort = 0] = await findFreePorts(1);
  proxy = new TcpProxy({ name: 'store', listenPort, targetPort: Number(store.address.split(':')[1]) });
  await proxy.listen();
  client = new ClientWithLongLeases({ urls: [`http://127.0.0.1:${listenPort}`], password: undefined });
  leadership = new StoreLeadership({
    store: client,
    address: 'failover-1',
    logger: silent,
    askOthers: () => Promise.resolve(false),
    began: () => {
      begun += 1;
    },
    seen: () => undefined,
  });
  leadership.start();
});
afterAll(async () => {
  await leadership.stop();
  await proxy.close();
  await store.stop();
});

it('an instance of the database failover acts again when the store returns, and its lease is still there', async () => {
  const becomes = (isActive: boolean): Promise<true> =>
    waitUntil(`active: ${isActive}`, deadlineMs, () => leadership.isActive() === isActive || undefined);
  await becomes(true);
  await proxy.set('cut', deadlineMs);
  await becomes(false);
  const { timeouts } = client;
  await waitUntil('two more attempts', deadlineMs, () => client.timeouts > timeouts + 1 || undefined);
  await proxy.set('open', 0);
  await becomes(true);
  expect(begun).toBe(2);
});
