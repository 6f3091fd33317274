import { describe, expect, it } from '@jest/globals';
import { ControlClient } from '#client/control-client.js';
import { FrontDoorClient } from '#client/front-door-client.js';
import { asSuperuser } from '#launcher/postgres/roles.js';
import { findStateFolder } from '#launcher/state/state-folder.js';
import { correctBooks } from '../../../support/customer/customer-audit.js';
import { TestCustomer } from '../../../support/customer/test-customer.js';
import { isRunning, patient, useShop } from '../../e2e/shop.js';
import { waitUntil } from '../../e2e/wait-until.js';

describe.each(['shared', 'separate'])('a shop in the %s layout whose processes are all killed', (layout) => {
  const shop = useShop(10, { settings: [...patient, `postgres.layout=${layout}`] });

  it('commits a 3PC branch that had missed pre-commit, instead of aborting it by timeout', async () => {
    const customer = await TestCustomer.open(shop().url, {
      protocols: ['3pc'],
      adminToken: shop().adminToken,
    });
    const control = new ControlClient(new FrontDoorClient(shop().url), shop().adminToken);
    await control.faults.add({ point: 'account.pre-commit.after-receive', action: 'crash', ttlMs: 60_000 });
    const { processes } = await shop().status();
    const kill = (isVictim) => {
      for (const { pid } of processes.filter(isVictim)) if (isRunning(pid)) process.kill(-pid, 'SIGKILL');
    };
    // Without the launcher and the second instance, the account service stays down once account-1 has crashed.
    kill(({ name }) => name === 'launcher');
    kill(({ name }) => name === 'account-2');
    const order = await customer.tryOrder({ protocol: '3pc' });
    // The order stays PENDING until the account's branch has ended too.
    expect(order.status).toBe('PENDING');
    const { port } = processes.find(({ name }) => /^(orders-)?postgres-1$/.test(name));
    const readCommitted = (client) =>
      client.query(`SELECT FROM orders.orders WHERE id = $1 AND status = 'CONFIRMED'`, [order.id]);
    await waitUntil("the commit of the order's own branch", 60_000, async () => {
      const { rows } = await asSuperuser(findStateFolder(shop().stateFolder), port, readCommitted, 'orders');
      return rows[0];
    });
    expect(processes.filter(({ name, pid }) => /^account-\d$/.test(name) && isRunning(pid))).toEqual([]);
    kill(() => true);

    await shop().start();
    expect((await customer.finish(order)).status).toBe('CONFIRMED');
    expect((await shop().verify('--wait', '30')).laws.filter(({ ok }) => !ok)).toEqual([]);
    expect(await customer.audit()).toEqual(correctBooks);
  });
});
