import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { readRunRecord } from '#launcher/state/run-record.js';
import { findStateFolder } from '#launcher/state/state-folder.js';
import { answersOk } from '#launcher/system/readiness.js';
import { buildRelease, buildsFolder, copyRelease, useCurrentProgram } from '../../releases/build-release.js';
import { TestShop, tristate } from '../shop.js';
import { Customer, plentifulProducts } from '../shop-client.js';
import { waitUntil } from '../wait-until.js';

const small =
  'postgres.replicas=0,services.database-failover.replicas=0,store.replicas=0,services.search.replicas=0,' +
  'services.inventory.replicas=1,services.account.replicas=1,services.coordinator.replicas=1';
const address = '1 Main St';

/** Release 0.10.0 knows no data, so none of its processes may execute an order that has some. */
it('no order loses its data while release 0.10.0 runs beside this version', async () => {
  const release = join(buildsFolder, `order-data-${process.pid}`);
  copyRelease(buildRelease('557ede6b'), release);
  const shop = await TestShop.create(10);
  const run = (...args: string[]) => tristate([...args, '--state', shop.stateFolder]);
  const find = (name: string) =>
    readRunRecord(findStateFolder(shop.stateFolder)).processes.find((one) => one.name === name);
  const replace = async (name: string) => {
    const { pid, port } = find(name);
    useCurrentProgram(release, name.replace(/-\d+$/, ''));
    process.kill(pid, 'SIGTERM');
    await waitUntil(`the new ${name}`, 120_000, async () =>
      (find(name)?.pid ?? pid) !== pid && (await answersOk(port, '/readyz')) ? true : undefined,
    );
  };
  try {
    const values = ['--values', 'examples/shipping/values.yaml', '--set', small];
    const started = await tristate([...shop.upArguments, ...values], join(release, 'bootstrap/cli.mjs'));
    expect(started).toMatchObject({ exitCode: 0 });
    const customer = await Customer.ofOperator(shop);
    const [{ sku }] = await plentifulProducts(customer);
    const order = { items: [{ sku, quantity: 1 }], data: { shipping: { address } } };
    // nginx also chooses the former instance of the order service, which refuses the field.
    const place = () =>
      waitUntil('an answer of the new instance', 60_000, async () => {
        const answer = await customer.postOrder(order);
        return answer.status === 400 ? undefined : answer;
      });

    await replace('order-1');
    expect(await place()).toMatchObject({ status: 503 });
    expect(await customer.postOrder({ items: order.items })).toMatchObject({ status: 201 });

    await replace('coordinator');
    await replace('shipping-1');
    const answers = [];
    for (let count = 0; count < 12; count += 1) answers.push(await place());
    await replace('shipping-2');

    await run('fault', 'add', 'coordinator.execute.after-receive', 'drop-request', '--ttl', '60s');
    const pending = await place();
    expect(pending).toMatchObject({ status: 202 });
    const { pid } = find('order-1');
    process.kill(pid, 'SIGSTOP');
    try {
      await run('fault', 'clear');
      const log = join(shop.stateFolder, 'logs/coordinator.log');
      await waitUntil('an attempt of order-2', 60_000, async () =>
        readFileSync(log, 'utf8')
          .split('\n')
          .find((line) => line.includes(pending.body.id) && line.includes('has no action')),
      );
    } finally {
      process.kill(pid, 'SIGCONT');
    }

    await waitUntil('the resumed order', 60_000, async () =>
      (await customer.order(pending.body.id)).status === 'CONFIRMED' ? true : undefined,
    );
    for (const { body } of [...answers.filter(({ status }) => status === 201), pending])
      expect(await customer.get(`/api/shipments/${body.id}`)).toMatchObject({ body: { address } });
    expect(answers.filter(({ status }) => ![201, 409, 503].includes(status))).toEqual([]);
    expect(await shop.verify('--wait', '60')).toMatchObject({ ok: true });
  } finally {
    await shop.remove();
    rmSync(release, { recursive: true });
  }
}, 900_000);
