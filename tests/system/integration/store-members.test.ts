import { expect, it } from '@jest/globals';
import { observeStore } from '#service-kit/traffic/observe-store.js';
import { Traffic } from '#service-kit/traffic/traffic.js';
import { waitUntil } from '../e2e/wait-until.js';
import { StoreClusterForTest } from './store-cluster-for-test.js';

const deadlineMs = 60_000;
const key = Buffer.from('greeting').toString('base64');

async function call(url: string, path: string, body: object): Promise<unknown> {
  const response = await fetch(`${url}/v3${path}`, { method: 'POST', body: JSON.stringify(body) });
  return response.json();
}

it(
  'members without volumes can be replaced one after the other, each as soon as the last one is ready',
  async () => {
    const store = await StoreClusterForTest.start();
    try {
      const [first = ''] = store.urls;
      const value = Buffer.from('hello').toString('base64');
      await waitUntil('a first write', deadlineMs, async () =>
        JSON.stringify(await call(first, '/kv/put', { key, value })).includes('revision') ? true : undefined,
      );
      for (const [index, url] of store.urls.entries()) {
        await store.replaceMember(index);
        await waitUntil(`member ${index} is ready`, deadlineMs, async () =>
          (await fetch(`${url}/readyz`)).ok ? true : undefined,
        );
      }
      expect(await call(first, '/kv/range', { key })).toMatchObject({ kvs: [{ value }] });
    } finally {
      await store.close();
    }
  },
  2 * deadlineMs,
);

it(
  'a process reports the state of each member, and the leader',
  async () => {
    const store = await StoreClusterForTest.start();
    const traffic = new Traffic();
    const close = observeStore(store.urls, traffic);
    const all = { 'store-1': 'responding', 'store-2': 'responding', 'store-3': 'responding' };
    /** Resolves when the members have these states and one of them, other than `former`, is the leader. */
    const see = (servers: object, former?: string): Promise<string> =>
      waitUntil(JSON.stringify(servers), deadlineMs, () => {
        const { servers: seen, storeLeader } = traffic.pulse('control-plane');
        const isSeen = JSON.stringify(seen) === JSON.stringify(servers) && storeLeader !== former;
        return isSeen ? storeLeader : undefined;
      });
    try {
      const leader = await see(all);
      await store.stopMember(Object.keys(all).indexOf(leader));
      await see({ ...all, [leader]: 'down' }, leader);
    } finally {
      close();
      await store.close();
    }
  },
  2 * deadlineMs,
);
