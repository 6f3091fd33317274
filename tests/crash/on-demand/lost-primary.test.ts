import { describe, expect, it, jest } from '@jest/globals';
import { ControlClient } from '#client/control-client.js';
import { FrontDoorClient } from '#client/front-door-client.js';
import { useShop } from '../../e2e/shop.js';
import { Customer, plentifulProducts, ShopClient } from '../../e2e/shop-client.js';
import { waitUntil } from '../../e2e/wait-until.js';
import { brokenLaws } from '../run-case.js';
import { WriteStream } from '../write-stream.js';

jest.setTimeout(300_000);

const patientMs = 90_000;

describe('an answer that promises no effect is true, if the primary is killed', () => {
  const shop = useShop(10);
  const succeeds = (what: string, work: () => Promise<unknown>) =>
    waitUntil(what, patientMs, () =>
      work().then(
        () => true,
        () => undefined,
      ),
    );

  it.each([
    ['between the intent and the branches', 'coordinator.execute.after-receive'],
    ['between the branches and the record of their outcome', 'coordinator.execute.before-reply'],
  ])('%s', async (_, point) => {
    const { url, adminToken } = shop();
    const control = new ControlClient(new FrontDoorClient(url), adminToken);
    await succeeds('synchronous replication', () => control.database.setSynchronous('flush'));
    await succeeds('a write that a replica confirms', () => Customer.open(url, 1));
    const [{ sku }] = await plentifulProducts(new ShopClient(url));
    const primary = (await shop().status()).processes.find(({ role }) => role === 'primary')!;
    await control.faults.add({ point, action: 'delay', durationMs: 900, ttlMs: 60_000 });

    const writes = await WriteStream.start(url, adminToken, sku);
    try {
      await waitUntil('a paid transfer', patientMs, async () => (await writes.received()) > 0 || undefined);
      if (point.endsWith('receive')) {
        const countHits = async () => (await control.faults.list()).faults[0]?.acted ?? 0;
        const before = await countHits();
        await waitUntil(
          'a request at the failpoint',
          patientMs,
          async () => (await countHits()) > before || undefined,
        );
      }
      process.kill(primary.pid, 'SIGKILL');
      await waitUntil('the former primary as a replica', patientMs, async () => {
        const back = (await shop().status()).processes.find(({ name }) => name === primary.name);
        return (
          (back?.state === 'ready' && back.pid !== primary.pid && back.role?.startsWith('replica')) ||
          undefined
        );
      });
    } finally {
      await writes.stop();
      await succeeds('the end of the fault', () => control.faults.clearAll());
    }

    const { promises, violations } = await writes.check();
    expect(violations).toEqual([]);
    expect(Object.keys(promises).sort()).toEqual(['account', 'order', 'product', 'transfer']);
    expect(await brokenLaws(control)).toEqual([]);
  });
});
