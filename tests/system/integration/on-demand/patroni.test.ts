import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { findFreePorts } from '#launcher/system/ports.js';
import { StoreServers } from '../../../../bench/store/store-servers.js';
import { waitUntil } from '../../e2e/wait-until.js';
import { PatroniForTest } from '../patroni-for-test.js';

const deadlineMs = 90_000;
const testMs = 240_000;
const storePassword = 'a password';

/** Patroni keeps its leader, its members and its configuration in the store, as it would in etcd. */
describe('Patroni on the store', () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'patroni-'));
  const store = new StoreServers('store', storePassword);
  const servers: PatroniForTest[] = [];
  const acknowledged: number[] = [];

  beforeAll(async () => {
    chmodSync(folder, 0o755);
    await store.start();
    const ports = await findFreePorts(4);
    for (const index of [0, 1])
      servers.push(
        new PatroniForTest({
          name: `postgres-${index + 1}`,
          folder,
          store: store.urls.map((url) => url.replace('http://', '')),
          storePassword,
          // The only replica is promoted, and has to write alone.
          settings: { retry_timeout: 5, synchronous_mode_strict: false },
          ports: { postgres: ports[2 * index] ?? 0, rest: ports[2 * index + 1] ?? 0 },
        }),
      );
    for (const server of servers) server.start();
  }, testMs);

  afterAll(async () => {
    await Promise.all(servers.map((server) => server.stop()));
    store.stop();
    rmSync(folder, { recursive: true, force: true });
  });

  const find = (role: string): Promise<PatroniForTest> =>
    waitUntil(`a ${role}`, deadlineMs, async () => {
      for (const server of servers) if ((await server.role()) === role) return server;
      return undefined;
    });

  async function write(server: PatroniForTest, count: number): Promise<void> {
    for (let written = 0; written < count; written += 1) {
      const [row] = await server.query('INSERT INTO sales DEFAULT VALUES RETURNING id');
      acknowledged.push(Number(row?.['id']));
    }
  }

  /** Kills the leader after writes, and returns the replica when it has become the leader. */
  async function failOver(): Promise<PatroniForTest> {
    const leader = await find('leader');
    const standby = await find('sync_standby');
    await write(leader, 50);
    leader.kill();
    await waitUntil('a promotion', deadlineMs, async () => {
      const [row] = await standby.query('SELECT pg_is_in_recovery() AS recovers').catch(() => []);
      return row?.['recovers'] === false || undefined;
    });
    const sales = await standby.query('SELECT id FROM sales');
    expect(sales.map(({ id }) => id)).toEqual(expect.arrayContaining(acknowledged));
    await write(standby, 1);
    leader.start();
    return standby;
  }

  it(
    'starts a cluster, and promotes the replica after the death of the leader',
    async () => {
      const leader = await find('leader');
      await leader.query('CREATE TABLE sales (id serial PRIMARY KEY)');
      expect(await failOver()).not.toBe(leader);
    },
    testMs,
  );

  it(
    "does the same without the store's leader",
    async () => {
      const leader = await find('leader');
      await find('sync_standby');
      store.kill((await store.findLeader()) ?? '');
      expect(await failOver()).not.toBe(leader);
    },
    testMs,
  );
});
