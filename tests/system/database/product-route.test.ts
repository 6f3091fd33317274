/** People copy the inventory service. What they add to its route must also see the requests that the cache answers. */
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { ParticipantModule } from 'tristate-shop/participant';
import { Metrics } from 'tristate-shop/service';
import { InventoryModule } from '#services/inventory/inventory.module.js';
import { productCacheModule } from '#services/inventory/product-cache.module.js';
import { waitUntil } from '../e2e/wait-until.js';
import { createServiceForTest } from '../integration/service-for-test.js';
import { migrateParticipant, newPostgresForTest } from '../integration/postgres-for-test.js';
import { newRedisForTest } from '../integration/redis-for-test.js';

const seen = { guard: 0, interceptor: 0 };
let redis, app;

beforeAll(async () => {
  redis = await newRedisForTest();
  const database = await newPostgresForTest().create('product_route');
  await migrateParticipant(database, 'inventory', 'services/inventory/adapters/migrations');
  const imports = [ParticipantModule.forRoot(), productCacheModule, InventoryModule];
  app = await createServiceForTest(database, imports, { TRISTATE_REDIS_URL: redis.url });
  app.useGlobalGuards({
    canActivate(context) {
      seen.guard += 1;
      return context.switchToHttp().getRequest().headers['x-member'] === 'yes';
    },
  });
  app.useGlobalInterceptors({
    intercept(_context, next) {
      seen.interceptor += 1;
      return next.handle();
    },
  });
  await app.listen(0, '127.0.0.1');
});

afterAll(async () => {
  await app?.close();
  await redis?.remove();
});

it('a guard and an interceptor see every read of a product, also from the cache', async () => {
  const url = `${await app.getUrl()}/api/products/MUG-BLU-1`;
  const statuses = [];
  const read = async (member: string) => {
    const response = await fetch(url, { headers: { 'x-member': member } });
    await response.arrayBuffer();
    statuses.push(`${member} ${response.status}`);
  };
  const hits = async () =>
    (await app.get(Metrics).cacheReads.get()).values.find(({ labels }) => labels.result === 'hit')?.value ??
    0;
  await waitUntil('20 hits of the cache', 30_000, async () => {
    await read('yes');
    await read('no');
    return (await hits()) >= 20 || undefined;
  });
  expect(new Set(statuses)).toEqual(new Set(['yes 200', 'no 403']));
  expect(seen).toEqual({ guard: statuses.length, interceptor: statuses.length / 2 });
});
