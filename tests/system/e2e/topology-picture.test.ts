import { afterAll, beforeAll, expect, it } from '@jest/globals';
import type { Browser } from 'playwright-core';
import { newConsoleForTest, type ConsoleForTest } from '#console/console-for-test.js';
import { startBrowser } from '../console/browser.js';
import { capturedShops, openCaptured } from '../console/captured-shop.js';
import type { WatchedPage } from '../console/watched-page.js';
import { sampleOf } from '../../support/run/runs-all.js';

// The console's Topology screen is fed with states that were captured from real shops, so this suite starts no shop.
let console: ConsoleForTest;
let browser: Browser;
beforeAll(async () => {
  [console, browser] = await Promise.all([newConsoleForTest(), startBrowser()]);
});
afterAll(() => Promise.all([browser.close(), console.close()]));

async function withPage(shop: string, query: string, check: (watched: WatchedPage) => Promise<void>) {
  const watched = await openCaptured(
    browser,
    `${console.url}/topology?traffic=off&${query}`,
    capturedShops[shop]!,
  );
  try {
    await check(watched);
    expect(watched.problems).toEqual([]);
  } finally {
    await watched.close();
  }
}

const cases = Object.keys(capturedShops).flatMap((shop) => [
  [shop, 'en'],
  [shop, 'zh'],
]);

it.each(sampleOf(cases, 5))('fits %s on both projectors, in %s', (shop, language) =>
  withPage(shop, `lang=${language}`, async (watched) => {
    for (const mode of ['window', 'presentation']) {
      for (const width of [1280, 1920]) {
        await watched.page.setViewportSize({ width, height: (width * 9) / 16 });
        expect([mode, width, await watched.flawsOfTopology()]).toEqual([mode, width, []]);
      }
      await watched.page.keyboard.press('.');
    }
  }),
);

const linksOf = ({ page }: WatchedPage, kind: string): Promise<string[]> =>
  page
    .locator(`path.${kind}`)
    .evaluateAll((all) => all.map((one) => String(one.getAttribute('data-link'))).sort());

it('names four clusters with their mode, at full size, and connects each service to its own', () =>
  withPage('stage 10, separate', 'present&select=order-1', async (watched) => {
    expect(await watched.flawsOfTopology()).toEqual([]);
    expect(await watched.page.locator('.picture').getAttribute('style')).toMatch(/scale: ?1\b(?!\.)/);
    expect(await watched.page.locator('[data-group$=postgres]').allTextContents()).toEqual(
      ['coordinator', 'orders', 'account', 'inventory'].map((name) => `${name} DBsync: flush`),
    );
    expect((await linksOf(watched, 'call')).filter((link) => link.endsWith('postgres'))).toEqual([
      'account account-postgres',
      'coordinator coordinator-postgres',
      'inventory inventory-postgres',
      'order orders-postgres',
      'search inventory-postgres',
    ]);
  }));

it('points the arrowheads at the services that are called, and fades the calls of other services', () =>
  withPage('stage 10, separate', 'select=redis', async (watched) => {
    const called = await watched.page.evaluate<Record<string, string[]>>('findCalledServices()');
    expect(called).toMatchObject({
      'visitors nginx': ['nginx'],
      'inventory redis': ['redis'],
      'order inventory': ['inventory'],
      'order orders-postgres': ['orders-postgres'],
      'order coordinator': ['order', 'coordinator'],
      'control-plane store': [],
    });
    expect(await linksOf(watched, 'call:not(.faded)')).toEqual(['inventory redis']);
  }));

it('shows the broken links of a partition, its legend, and the primary that refuses writes', () =>
  withPage('stage 10, separate, partition', 'present', async (watched) => {
    const { page } = watched;
    expect(await page.locator('[data-node=account-postgres-1] span').innerText()).toBe(
      'no lease, refuses writes',
    );
    expect(await linksOf(watched, 'broken')).toEqual([
      'account account-postgres',
      'account account-postgres',
      'account coordinator',
      'account-postgres account-postgres',
      'database-failover account-postgres',
    ]);
    expect(await page.locator('.corner .line-legend li').allTextContents()).toEqual([
      'ABsides of the partition',
      'broken link',
    ]);
    expect(await watched.inaccessibleElements()).toEqual([]);
  }));
