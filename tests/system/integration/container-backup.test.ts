// The servers run the chart's script, and the cluster has the real database failover. Only the containers are missing.
import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { findContainerSource } from '#backup/containers/container-shop.js';
import { restoreInContainers } from '#backup/containers/restore-containers.js';
import { openBackup } from '#backup/open-backup.js';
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
});
const backUp = async (shop) => writeBackup(file, await findContainerSource(shop), progress);
const confirm = ({ present, restored }) => void asked.push([present && sumOf(present), sumOf(restored)]);
const restore = async (shop) =>
  restoreInContainers(await openBackup([file], progress), shop, { progress, confirm });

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
    await expect(restore({ ...shop, place: 'kubernetes' })).rejects.toThrow('add --compose');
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
    const options = { progress, confirm: refuseSecond, onInstalled: refuseSecond };
    await restoreInContainers(await openBackup([file], progress), shop, options);
    expect([server.ask('TABLE orders.orders', 'first'), asked]).toEqual(['1', []]);
  });

  it('opens a backup of 0.9.0 after the loss of its data, with the present passwords', async () => {
    await saveAsFormerly(server.asContainer());
    await server.stop();
    server.loseData();
    server.setPassword('first', 'after-the-loss');
    await server.start();
    await server.says('refuses to start with an empty database');

    expect((await restore(shopOf([server]))).aside).toBeUndefined();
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

  it("returns to a replica's backup after a failover, and after a restore that has failed halfway", async () => {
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
    const { aside } = await restore(shop);

    expect(asked).toEqual([
      [2, 1],
      [undefined, 1],
    ]);
    expect(await cluster.isComplete()).toMatchObject({ primary: 'postgres-1', lossyFailovers: [] });
    expect(servers.map((server) => server.ask('TABLE orders.orders', 'first'))).toEqual(['1', '1', '1']);
    expect(readdirSync(aside)).toEqual(['shop']);
  });
});
