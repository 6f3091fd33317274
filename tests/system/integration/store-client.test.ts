import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { findFreePorts } from '#launcher/system/ports.js';
import { TcpProxy } from '#launcher/servers/tcp-proxy/tcp-proxy.js';
import { StoreClient } from '#service-kit/store/store-client.js';
import { waitUntil } from '../e2e/wait-until.js';
import { StoreForTest } from './store-for-test.js';

const deadlineMs = 5_000;

describe('the client of the store', () => {
  const store = new StoreForTest();
  let client: StoreClient;
  beforeAll(async () => {
    await store.start({ password: 'a password' });
    // Nobody listens on the first address.
    const urls = ['http://127.0.0.1:1', `http://${store.address}`];
    client = new StoreClient({ urls, password: 'a password' });
  });
  afterAll(async () => {
    client.close();
    await store.stop();
  });

  it('goes to the next member if one does not respond', async () => {
    const put = () => client.put({ key: Buffer.from('a'), value: Buffer.from('1') }, deadlineMs);
    expect(await put()).toEqual({ outcome: 'timeout' });
    expect(await put()).toMatchObject({ outcome: 'success' });
  });

  it('is refused with a wrong password', async () => {
    const stranger = new StoreClient({ urls: [`http://${store.address}`], password: 'another' });
    expect(await stranger.range({ key: Buffer.from('a') }, deadlineMs)).toMatchObject({ outcome: 'failure' });
    stranger.close();
  });

  it('keeps a lease, and learns when it has ended', async () => {
    const granted = await client.grant(30, deadlineMs);
    const id = granted.outcome === 'success' ? granted.reply.ID : 0n;
    expect(await client.keepAlive(id, deadlineMs)).toMatchObject({ outcome: 'success', reply: { TTL: 30n } });
    expect(await client.keepAlive(id + 2n, deadlineMs)).toMatchObject({
      outcome: 'success',
      reply: { TTL: 0n },
    });
  });

  it('gives each of many concurrent renewals its own response', async () => {
    const ids = Array.from({ length: 20 }, (_, index) => BigInt(index + 1));
    for (let round = 0; round < 2; round++) {
      const results = await Promise.all(ids.map((id) => client.keepAlive(id, deadlineMs)));
      expect(results.map((result) => result.outcome === 'success' && result.reply.ID)).toEqual(ids);
    }
  });

  it('does not take the late response to a renewal for that of the next one', async () => {
    const [listenPort = 0] = await findFreePorts(1);
    const proxy = new TcpProxy({
      name: 'store',
      listenPort,
      targetPort: Number(store.address.split(':')[1]),
    });
    await proxy.listen();
    const distant = new StoreClient({ urls: [`http://127.0.0.1:${listenPort}`], password: undefined });
    try {
      expect(await distant.keepAlive(1n, deadlineMs)).toMatchObject({ reply: { ID: 1n } });
      await proxy.set('cut', deadlineMs);
      expect(await distant.keepAlive(2n, 50)).toEqual({ outcome: 'timeout' });
      await proxy.set('open', 0);
      const next = await waitUntil('a response', 4 * deadlineMs, async () => {
        const result = await distant.keepAlive(3n, deadlineMs);
        return result.outcome === 'success' ? result.reply : undefined;
      });
      expect(next.ID).toBe(3n);
    } finally {
      distant.close();
      await proxy.close();
    }
  });

  it('learns the revision, which only a write changes', async () => {
    const written = await client.put({ key: Buffer.from('a'), value: Buffer.from('2') }, deadlineMs);
    const reply = written.outcome === 'success' ? written.reply.header?.revision : 'no write';
    expect(await client.revision(deadlineMs)).toEqual({ outcome: 'success', reply });
    expect(await client.revision(deadlineMs)).toEqual({ outcome: 'success', reply });
  });
});
