// The servers run the chart's script, and the cluster has the real database failover. Only the containers are missing.
import { existsSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { deleteSet, findSets } from '#backup/aside-sets.js';
import { requirePlace } from '#backup/backup.js';
import { findContainerSource, volumesOf } from '#backup/containers/container-shop.js';
import { ContainerSite } from '#backup/containers/restore-containers.js';
import { openBackup } from '#backup/open-backup.js';
import { restore as restoreAt } from '#backup/restore.js';
import { sumOf } from '#backup/sql.js';
import { writeBackup } from '#backup/write-backup.js';
import { newTempFolder } from '../../support/run/temp-folder.js';
import { ScriptClusterForTest } from './script-cluster-for-test.js';
import { ScriptForTest } from './script-for-test.js';

jest.setTimeout(600_000);

const describeOnLinux = process.platform === 'linux' ? describe : describe.skip;
const progress = { step: (_title, work) => work(() => undefined), line: () => undefined };
const createOrders = 'CREATE SCHEMA orders; CREATE TABLE orders.orders AS SELECT 1 AS id';
let file, asked;

beforeEach(() => {
  file = join(newTempFolder(), 'shop.backup');
  asked = [];
});

const shopOf = (servers, failover?) => ({
  place: 'compose',
  stage: 5,
  servers: servers.map((server) => server.asContainer(failover)),
  restartServices: () => Promise.resolve(),
  emptyDamagedStore: () => Promise.resolve(false),
});
const backUp = async (shop) => writeBackup(file, await findContainerSource(shop), progress);
const confirm = ({ present, restored }) => void asked.push([present && sumOf(present), sumOf(restored)]);

/** @param set the name of a set to restore instead of the file */
async function restore(shop, { set, ...options } = {}) {
  const result = Promise.withResolvers();
  const all = { progress, confirm, sources: [file], commandOf: String, report: result.resolve, ...options };
  await restoreAt(new ContainerSite(shop, all.progress), set ?? (await openBackup([file], progress)), all);
  return result.promise;
}

/** Options that end a restore after a step, as a kill would. */
const killedAfter = (last) => ({
  progress: {
    ...progress,
    step: async (title, work) => {
      const result = await work(() => undefined);
      if (title === last) throw new Error('killed');
      return result;
    },
  },
});
const ordersOf = (sets) => sets.map(({ orders }) => sumOf(orders));

/** Writes the file as the manual of 0.9.0 did. */
async function saveAsFormerly({ shell, baseBackup }) {
  writeFileSync(
    file,
    await buffer(shell.stream([...baseBackup, ...'-D - -F tar -z -X fetch -c fast'.split(' ')])),
  );
}

describeOnLinux('a single server (needs Linux)', () => {
  let server;

  beforeEach(async () => {
    server = new ScriptForTest();
    for (const role of ['postgres', 'first', 'replicator', 'failover'])
      server.setPassword(role, `of-${role}`);
    server.listDatabases('first');
    await server.start();
    await server.says('has its roles');
    server.ask(createOrders, 'first');
  });
  afterEach(() => server.remove());

  it('refuses another stage, kind of place and set of databases, and keeps running', async () => {
    const shop = shopOf([server]);
    await backUp(shop);
    await expect(restore({ ...shop, stage: 8 })).rejects.toThrow(
      'is from stage 5, and the shop runs at stage 8',
    );
    const backup = await openBackup([file], progress);
    expect(() => requirePlace(backup, 'kubernetes')).toThrow('add --compose');
    server.listDatabases('second');
    await expect(restore(shop)).rejects.toThrow('has the database first, which this shop does not use');
    await saveAsFormerly(shop.servers[0]);
    await expect(restore(shop)).rejects.toThrow('differs from the shop in the database second');
    expect([server.starts, asked]).toEqual([1, []]);
    expect(readdirSync(server.inVolume('.')).filter((name) => name.startsWith('restor'))).toEqual([
      'restore.lock',
    ]);
  });

  it('refuses a second restore, and completes the first', async () => {
    const shop = shopOf([server]);
    await backUp(shop);
    server.ask('INSERT INTO orders.orders VALUES (2)', 'first');
    const refuseSecond = () => expect(restore(shop)).rejects.toThrow('Another `restore` runs');
    await restore(shop, { confirm: refuseSecond, onInstalled: refuseSecond });
    expect([server.ask('TABLE orders.orders', 'first'), asked]).toEqual(['1', []]);
  });

  it('fills one set however often it is killed, returns to the set, and deletes it', async () => {
    const shop = shopOf([server]);
    await backUp(shop);
    server.ask('INSERT INTO orders.orders VALUES (2)', 'first');
    for (const step of ['stop the servers', 'set the data aside', 'replace the data', 'start the servers'])
      await expect(restore(shop, killedAfter(step))).rejects.toThrow('killed');
    const { outcome, own, all } = await restore(shop);
    expect([outcome, ordersOf(own), ordersOf(all)]).toEqual(['continued', [2], [2]]);
    expect(server.ask('TABLE orders.orders', 'first')).toBe('1');

    expect(ordersOf((await restore(shop, { set: own[0].name })).all)).toEqual([2, 1]);
    expect(server.ask('TABLE orders.orders', 'first')).toBe('1\n2');
    await deleteSet(own[0]);
    expect(ordersOf(await findSets(volumesOf(shop)))).toEqual([1]);
  });

  it.each(['', '{"sour'])(
    'keeps the way back if the note of a killed restore is damaged: %j',
    async (text) => {
      const shop = shopOf([server]);
      await backUp(shop);
      server.ask('INSERT INTO orders.orders VALUES (2)', 'first');
      await expect(restore(shop, killedAfter('start the servers'))).rejects.toThrow('killed');
      writeFileSync(server.inVolume('restore-note.json'), text);
      expect(ordersOf((await restore(shop)).own)).toEqual([2, 1]);
    },
  );

  it('cancels a restore that was killed before anything has moved', async () => {
    const shop = shopOf([server]);
    await backUp(shop);
    server.ask('INSERT INTO orders.orders VALUES (2)', 'first');
    await expect(restore(shop, killedAfter('stop the servers'))).rejects.toThrow('killed');
    const { aside } = await new ContainerSite(shop, progress).readNote();
    expect(await restore(shop, { set: aside })).toMatchObject({ outcome: 'kept', all: [] });
    expect(server.ask('TABLE orders.orders', 'first')).toBe('1\n2');
  });

  it('opens a backup of 0.9.0 after the loss of its data, with the present passwords', async () => {
    await saveAsFormerly(server.asContainer());
    await server.stop();
    server.loseData();
    server.setPassword('first', 'after-the-loss');
    await server.start();
    await server.says('refuses to start with an empty database');

    expect((await restore(shopOf([server]))).all).toEqual([]);
    await server.admits('first', 'after-the-loss');
    expect([server.ask('TABLE orders.orders', 'first'), asked]).toEqual(['1', []]);
  });
});

describeOnLinux('a cluster (needs Linux)', () => {
  let cluster;

  beforeEach(async () => {
    cluster = await ScriptClusterForTest.create();
    await cluster.start('flush');
  });
  afterEach(() => cluster.remove());

  it("returns to a replica's backup after a failover and a failed restore, and then to a set of which only a replica is left", async () => {
    const { servers } = cluster;
    const shop = shopOf(servers, cluster.address);
    servers[0].ask(createOrders, 'first');
    await cluster.isComplete();
    await saveAsFormerly(shop.servers[2]);
    servers[0].ask('INSERT INTO orders.orders VALUES (2)', 'first');
    servers[0].signalPostmaster('SIGKILL');
    await cluster.sees('a promotion', ({ epoch, primary }) => epoch > 1 && primary !== null);

    const failing = { ...shop, restartServices: () => Promise.reject(new Error('killed')) };
    await expect(restore(failing)).rejects.toThrow('killed');
    for (const server of servers) await server.says('waits for the end of a restore');
    const { own } = await restore(shop);

    expect(asked).toEqual([
      [2, 1],
      [undefined, 1],
    ]);
    expect(await cluster.isComplete()).toMatchObject({ primary: 'postgres-1', lossyFailovers: [] });
    expect(servers.map((server) => server.ask('TABLE orders.orders', 'first'))).toEqual(['1', '1', '1']);
    expect(ordersOf(own)).toEqual([2]);

    const [{ name }] = own;
    const replica = servers.findLast((server) => existsSync(server.inVolume(`${name}/shop/standby.signal`)));
    for (const server of servers.filter((one) => one !== replica))
      rmSync(server.inVolume(name), { recursive: true, force: true });
    await restore(shop, { set: name });
    await cluster.isComplete();
    expect(servers.map((server) => server.ask('SELECT count(*) FROM orders.orders', 'first'))).toEqual([
      '2',
      '2',
      '2',
    ]);
  });
});
