import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { StoreServers } from '../../../../bench/store/store-servers.js';
import { placeOrder } from '../place-order.js';
import { START_DEADLINE_MS, TestShop, tristate, type CliResult } from '../shop.js';
import { Customer, plentifulProducts } from '../shop-client.js';
import { waitUntil } from '../wait-until.js';

jest.setTimeout(240_000);
const deadlineMs = 60_000;

/** Debian's etcd instead of the store: `apt-get install etcd-server`. */
describe('a shop with an etcd cluster', () => {
  const etcd = new StoreServers('etcd');
  let shop: TestShop;

  beforeAll(async () => {
    await etcd.start();
    shop = await TestShop.create(10, { store: etcd.urls.join(',') });
    await shop.start();
  }, START_DEADLINE_MS);

  afterAll(async () => {
    await shop.remove();
    etcd.stop();
  });

  const run = async (...args: string[]): Promise<CliResult> => {
    const result = await tristate([...args, '--state', shop.stateFolder, '--json']);
    expect(result).toMatchObject({ exitCode: 0 });
    return result;
  };

  const restart = async (name: string): Promise<void> => {
    const pid = await shop.pidOf(name);
    process.kill(pid, 'SIGKILL');
    await waitUntil(`a restart of ${name}`, deadlineMs, async () => {
      const process = (await shop.status()).processes.find((one) => one.name === name);
      return (process?.pid !== pid && process?.state === 'ready') || undefined;
    });
  };

  const findActive = (): Promise<string> =>
    waitUntil('one active database failover', deadlineMs, async () => {
      const { processes } = await shop.status();
      const instances = processes.filter(({ name }) => name.startsWith('database-failover'));
      const active = instances.filter(({ role }) => role === 'active');
      return instances.length === 2 && active.length === 1 ? active[0]?.name : undefined;
    });

  const readPrimary = async (): Promise<{ epoch: number; primary: string }> =>
    JSON.parse((await run('database')).stdout) as { epoch: number; primary: string };

  const order = async (): Promise<number> => {
    const customer = await Customer.open(shop.url);
    const [{ sku }] = await plentifulProducts(customer);
    return (await placeOrder(customer, { items: [{ sku, quantity: 1 }] })).status;
  };

  it('runs no store of its own', async () => {
    const { processes } = await shop.status();
    expect(processes.filter(({ kind }) => kind === 'store')).toEqual([]);
    expect(await order()).toBe(201);
  });

  it('keeps its settings when the control plane restarts', async () => {
    await run('settings', 'set', 'overload.enabled=off');
    await restart('control-plane');
    const { stdout } = await run('settings', 'get');
    expect(JSON.parse(stdout)).toMatchObject({ settings: { overload: { enabled: false } } });
  });

  it('continues with the other database failover, and promotes nothing, when the active one is killed', async () => {
    const before = await readPrimary();
    const active = await findActive();
    // The instance stays down. Otherwise it could be back before its lease has expired, and win the next election.
    await run('process', 'kill', active, '--for', '5m');
    await waitUntil('a successor', deadlineMs, async () => {
      const { processes } = await shop.status();
      const actives = processes.filter(
        ({ name, role }) => name.startsWith('database-failover') && role === 'active',
      );
      return (actives.length === 1 && actives[0].name !== active) || undefined;
    });
    expect(await readPrimary()).toMatchObject({ epoch: before.epoch, primary: before.primary });
    expect(await order()).toBe(201);
  });

  it('fails over to a replica', async () => {
    const before = await readPrimary();
    process.kill(await shop.pidOf(before.primary), 'SIGKILL');
    await waitUntil('a promotion', deadlineMs, async () =>
      (await readPrimary()).epoch > before.epoch ? true : undefined,
    );
    await waitUntil('an order', deadlineMs, async () => ((await order()) === 201 ? true : undefined));
  });
});
