import { appendFileSync, cpSync, mkdtempSync, readdirSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, describe, expect, it, jest } from '@jest/globals';
import { ControlClient } from '#client/control-client.js';
import { FrontDoorClient } from '#client/front-door-client.js';
import { readClusterRecord } from '#database/postgres/cluster-record.js';
import { dataFolderOf, openStateFolder } from '#launcher/state/state-folder.js';
import { expectGone, expectOpen } from '../launched-shops.js';
import { repository, TestShop, tristate, type CliResult } from '../shop.js';
import { Customer } from '../shop-client.js';
import { waitUntil } from '../wait-until.js';

jest.setTimeout(600_000);

describe('a shop with own values', () => {
  let shop: TestShop;
  afterEach(() => shop.remove());

  const control = (): ControlClient => new ControlClient(new FrontDoorClient(shop.url), shop.adminToken);
  const tryUp = async (...options: string[]): Promise<CliResult> => {
    await tristate(['down', '--state', shop.stateFolder]);
    return tristate([...shop.upArguments, ...options]);
  };
  const up = async (...options: string[]): Promise<string> => {
    const { exitCode, stdout, stderr } = await tryUp(...options);
    if (exitCode !== 0) throw new Error(stdout + stderr);
    return stdout;
  };

  it('starts with synchronous commits, and takes another topology on the same data', async () => {
    shop = await TestShop.create(10);
    const file = ['--values', 'tests/system/e2e/on-demand/own-topology.yaml'];
    await up(...file);
    expect(await shop.pidOf('order-3')).toBeGreaterThan(0);
    expect(await control().database.read()).toMatchObject({ synchronous: 'remote_apply' });
    expect(await control().balancing.read()).toMatchObject({ frontDoor: 'weighted' });
    const customer = await Customer.open(shop.url, 123);
    await control().balancing.change({ frontDoor: 'ip-hash', grpc: 'ewma' });

    // The store has the operator's settings, so it stays.
    const smaller = ['--values', 'charts/tristate/ci/minimal-values.yaml', '--set', 'store.replicas=3'];
    expect(await up(...file, ...smaller)).toContain('balancing.grpc stays ewma');
    expect(await control().balancing.read()).toMatchObject({ frontDoor: 'weighted', grpc: 'ewma' });

    const changes = 'store.replicas=1,postgres.replicas=1,services.database-failover.replicas=1';
    expect(await up(...file, ...smaller, '--set', changes)).toContain('store.replicas changed from 3 to 1');
    expect(await customer.balanceMinor()).toBe(123);
    await expectOpen(shop);
    // A promotion must not wait for the replica that was removed.
    await waitUntil('a record without postgres-3', 60_000, () =>
      readClusterRecord(join(shop.stateFolder, 'cluster.json'))?.synchronousReplicas.includes('postgres-3')
        ? undefined
        : true,
    );
  });

  it('applies the modes of the database to existing data, in both directions', async () => {
    shop = await TestShop.create(5);
    const small = ['--set', 'services.monolith.replicas=1,postgres.replicas=1'];
    await up(...small);
    await up(...small, '--set', 'postgres.synchronous=none,postgres.failover=cold');
    expect(await control().database.read()).toMatchObject({ synchronous: 'none', mode: 'cold' });
    await expectOpen(shop);
    await up(...small);
    expect(await control().database.read()).toMatchObject({ synchronous: 'flush', mode: 'hot' });
    // A start also ends the mode that an operator has set.
    await control().database.setSynchronous('none');
    expect((await tristate(['status', '--state', shop.stateFolder])).stderr).toContain('synchronous is none');
    expect(await up(...small)).toContain('postgres.synchronous changed from none to flush');
  });

  it('stops after a mistake in values.yaml, which up then names', async () => {
    shop = await TestShop.create(1);
    await up();
    const pids = await shop.pids();
    const copy = mkdtempSync(join(tmpdir(), 'tristate-checkout-'));
    try {
      for (const name of readdirSync(repository).filter((one) => !/^(\.|node_modules)/.test(one)))
        cpSync(join(repository, name), join(copy, name), { recursive: true });
      symlinkSync(join(repository, 'node_modules'), join(copy, 'node_modules'));
      appendFileSync(join(copy, 'charts/tristate/values.yaml'), 'transprot: rpc\n');
      const program = join(copy, 'bootstrap/tristate.mjs');
      expect(await tristate(['down', '--state', shop.stateFolder], program)).toMatchObject({ exitCode: 0 });
      await expectGone(pids);
      const { stderr } = await tristate(shop.upArguments, program);
      expect(stderr).toMatch(/unknown key transprot \(did you mean transport\?\)\n$/);
    } finally {
      rmSync(copy, { recursive: true });
    }
  });

  it('names the cause of a failed start in the first line', async () => {
    shop = await TestShop.create(1);
    await up();
    const data = dataFolderOf(openStateFolder(shop.stateFolder));
    appendFileSync(join(data, 'postgres-1/postgresql.conf'), 'work_mem = much\n');
    const { exitCode, stderr } = await tryUp();
    expect(stderr).toMatch(
      /^postgres ended at its start with code 1: configuration file .* contains errors$/m,
    );
    expect(exitCode).toBe(1);
  });
});
