import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { writeClusterRecord, type ClusterRecord } from '#database/postgres/cluster-record.js';
import { prepareExternalStore } from '#launcher/servers/external-store.js';
import { channelOf } from '#service-kit/store/store-access.js';
import { StoreClient } from '#service-kit/store/store-client.js';
import { StoreLeadership } from '#services/database-failover/adapters/store-leadership.js';
import { waitUntil } from '../e2e/wait-until.js';
import { silent } from './postgres-for-test.js';
import { StoreForTest } from './store-for-test.js';

const deadlineMs = 20_000;
const store = new StoreForTest();
const folder = mkdtempSync(path.join(tmpdir(), 'tristate-integration-'));
let url: string;

beforeAll(async () => {
  await store.start();
  url = `http://${store.address}`;
});
afterAll(async () => {
  await store.stop();
  rmSync(folder, { recursive: true });
});

type Shop = Parameters<typeof prepareExternalStore>[0];

function newShop(): Shop {
  const dataFolder = mkdtempSync(path.join(folder, 'shop-'));
  return { dataFolder, state: { id: 'id', clusterRecordPath: path.join(dataFolder, 'cluster.json') } };
}

function withData(shop: Shop, record: ClusterRecord): Shop {
  mkdirSync(path.join(shop.dataFolder, 'postgres-1'));
  writeFileSync(path.join(shop.dataFolder, 'postgres-1/PG_VERSION'), '18');
  writeClusterRecord(shop.state.clusterRecordPath, record);
  return shop;
}

/** @param promotedAt times of the promotions to epoch 2, 3 and so on */
function recordOf(epoch: number, ...promotedAt: string[]): ClusterRecord {
  const primary = 'postgres-1';
  const history = promotedAt
    .map((beganAt, index) => ({ epoch: index + 2, primary, beganAt, beganAtLsn: '0/0', why: '', tookMs: 1 }))
    .toReversed();
  return {
    epoch,
    primary,
    phase: 'steady',
    mode: 'hot',
    synchronous: 'none',
    synchronousReplicas: [],
    cloneOrders: {},
    history,
  };
}

async function prefixBeside(former: ClusterRecord, shop: Shop): Promise<string | undefined> {
  const client = new StoreClient({ urls: [url], password: undefined });
  const key = Buffer.from('/tristate/database-failover/record');
  await client.put({ key, value: Buffer.from(JSON.stringify(former)) }, deadlineMs);
  client.close();
  return (await prepareExternalStore(shop, url, {}))['TRISTATE_STORE_PREFIX'];
}

describe('the keys of a shop in an external store', () => {
  const own = '/tristate/shops/id/';

  it('are its own for a new shop, also if it first ran without that store', async () => {
    expect(await prefixBeside(recordOf(2, 'Monday'), newShop())).toBe(own);
    const shop = newShop();
    await prepareExternalStore(shop, '', {});
    expect(await prefixBeside(recordOf(1), withData(shop, recordOf(1)))).toBe(own);
  });

  it.each([
    ['its record', '/tristate/', recordOf(2, 'Monday'), recordOf(2, 'Monday')],
    ['its first record', '/tristate/', recordOf(1), recordOf(1)],
    ['a promotion that its file has missed', '/tristate/', recordOf(3, 'Monday'), recordOf(2, 'Monday')],
    ['its outdated record', '/tristate/', recordOf(2, 'Monday'), recordOf(3, 'Monday', 'Friday')],
    ['a later epoch of another shop', own, recordOf(2, 'Monday'), recordOf(1)],
    ['the same epoch of another shop', own, recordOf(2, 'Monday'), recordOf(2, 'Friday')],
  ])('of version 0.1 that finds %s begin with %s', async (_, prefix, stored, local) => {
    expect(await prefixBeside(stored, withData(newShop(), local))).toBe(prefix);
  });

  it('give each shop an active database failover', async () => {
    const shops = ['/a/', '/b/'].map(
      (prefix) =>
        new StoreLeadership({
          store: new StoreClient({ urls: [url], password: undefined, prefix }),
          address: prefix,
          logger: silent,
          askOthers: () => Promise.resolve(false),
          began: () => undefined,
          seen: () => undefined,
        }),
    );
    for (const shop of shops) shop.start();
    const bothActive = waitUntil(
      'both are active',
      deadlineMs,
      () => shops.every((shop) => shop.isActive()) || undefined,
    );
    try {
      expect(await bothActive).toBe(true);
    } finally {
      await Promise.all(shops.map((shop) => shop.stop()));
    }
  });
});

describe('the address of an external store', () => {
  it('is never used in clear if it begins with https://', async () => {
    await expect(prepareExternalStore(newShop(), `https://${store.address}`, {})).rejects.toThrow(
      'does not answer with TLS',
    );
  });

  it('must not contain a password', async () => {
    await expect(prepareExternalStore(newShop(), `http://shop:secret@${store.address}`, {})).rejects.toThrow(
      'must not contain a login',
    );
  });

  it.each([
    ['http://localhost', 'localhost:2379'],
    ['https://localhost:443', 'localhost:443'],
    ['https://[::1]', '[::1]:2379'],
  ])('%s means %s', (given, address) => {
    expect(channelOf(given).address).toBe(address);
  });
});
