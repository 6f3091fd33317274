import { expect, it } from '@jest/globals';
import { CustomersTruth } from '../e2e/customers-truth.js';
import type { ConsoleUnderTest } from './describe-console.js';

/** A console that is not told of any fault gives the reason of an outage, and recovers with the shop. */
export function describeOutage(console: () => ConsoleUnderTest): void {
  it('says why no request arrives, as `status` does, and loads the products when nginx is back', async () => {
    const { shop, openPage } = console();
    const truth = new CustomersTruth(shop);
    await truth.register();
    const topology = await openPage('/topology?traffic=off&lang=zh');
    await topology.page.locator('[data-node=nginx][data-state=responding]').waitFor();
    await truth.keepDown(['nginx']);
    const store = await openPage('/?lang=en');
    try {
      const { orders, pages, logIns, text } = await truth.explained();
      expect([orders, pages, logIns]).toEqual(['no', 'no', 'no']);
      await topology.page.getByText(text.zh).waitFor();
      await topology.page.locator('[data-node=nginx][data-cause]').waitFor();
      await store.page.getByText(text.en).waitFor();
    } finally {
      await truth.heal();
    }
    await store.page.locator('.product').first().waitFor();
    for (const { page, close } of [topology, store]) {
      await page.locator('.availability').waitFor({ state: 'detached' });
      await close();
    }
  });

  it('names a missing instance in a presentation, without covering the stock of a product', async () => {
    const { shop, openPage } = console();
    const truth = new CustomersTruth(shop);
    await truth.register();
    const store = await openPage('/?lang=en&present');
    const stock = store.page.locator('.product .stock').first();
    await stock.waitFor();
    await truth.keepDown(['account-1']);
    try {
      const sentence = await store.page
        .locator('.availability', { hasText: 'although account-1 is down' })
        .boundingBox();
      expect((await stock.boundingBox()).y).toBeGreaterThanOrEqual(sentence.y + sentence.height);
    } finally {
      await truth.heal();
    }
    await store.page.locator('.availability').waitFor({ state: 'detached' });
    await store.close();
  });
}
