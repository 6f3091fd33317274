import { afterAll, beforeAll } from '@jest/globals';
import type { Browser, Page } from 'playwright-core';
import type { EffectState } from '#protocols/trace/effects.js';
import type { TestShop } from '../e2e/shop.js';
import { waitUntil } from '../e2e/wait-until.js';
import { booksOfOrder, fitsBooks } from './books-of-order.js';
import { startBrowser } from './browser.js';
import { startConsole, type RunningConsole } from './running-console.js';
import { WatchedPage } from './watched-page.js';

const deadlineMs = 60_000;

/** An operator at the Shop screen, who compares the card of each order with the databases. */
export class ShopCounter {
  constructor(
    readonly page: Page,
    private readonly shop: TestShop,
  ) {}

  /** @param parameters of the address, such as `protocol=none&fault=pause` */
  async open(parameters: string): Promise<void> {
    await waitUntil('the readiness of all processes', deadlineMs, async () =>
      (await this.shop.status()).processes.every(({ state }) => state === 'ready') ? true : undefined,
    );
    await this.page.unrouteAll();
    await this.page.evaluate('sessionStorage.clear()');
    await this.page.goto(new URL(`/?lang=en&${parameters}`, this.page.url()).href);
    await this.page.getByLabel('Next order').and(this.page.locator(':enabled')).waitFor();
    await this.page.getByRole('button', { name: 'Buy for', disabled: false }).waitFor();
  }

  buy(): Promise<void> {
    return this.page.getByRole('button', { name: 'Buy for' }).click();
  }

  /** Buys more than the customer can pay, which the basket of the page does not allow. */
  async overspend(): Promise<void> {
    const items = ['RUC-GRE-3', 'LAM-COR-2'].map((sku) => ({ sku, quantity: 1_000 }));
    await this.page.route('**/api/shop/orders', (route) =>
      route.continue({ postData: { ...route.request().postDataJSON(), items } }),
    );
    await this.buy();
  }

  /** Sends a signal to all instances of a service, behind the back of the console. Returns their pids. */
  async signal(service: string, signal: NodeJS.Signals): Promise<number[]> {
    const { processes } = await this.shop.status();
    const pids = processes.filter(({ name }) => name.replace(/-\d+$/, '') === service).map(({ pid }) => pid);
    for (const pid of pids) process.kill(pid, signal);
    return pids;
  }

  async whileStopped(service: string, work: () => Promise<unknown>, end: NodeJS.Signals = 'SIGCONT') {
    const pids = await this.signal(service, 'SIGSTOP');
    try {
      await work();
    } finally {
      for (const pid of pids) process.kill(pid, end);
    }
  }

  /**
   * Waits until a card makes a wanted statement that the databases confirm. A card follows its order, so it may lag.
   *
   * @param cards a selector
   */
  async expectTruth(cards: string, isWanted: (states: EffectState[]) => boolean = () => true) {
    const card = this.page.locator(cards).filter({ has: this.page.locator('.order-effects li') });
    let seen = '';
    const compare = async () => {
      const states = await card
        .locator('.order-effects li')
        .evaluateAll((all) => all.map((one) => one.dataset.state));
      const [link] = await card.locator('a').evaluateAll((all) => all.map((one) => one.pathname));
      if (states.length < 2 || link === undefined) return undefined;
      const gid = link.replace('/orders/', '');
      const books = await booksOfOrder(this.shop.stateFolder, gid);
      seen = `The card says ${states.join()}, and the databases have ${books.join()}.`;
      // A card omits an added service that was never asked.
      const isTrue = books.every((booked, branch) =>
        fitsBooks(states[branch] ?? 'untouched', booked, branch > 1),
      );
      return isTrue && isWanted(states) ? { gid, states } : undefined;
    };
    return waitUntil('a true card', deadlineMs, compare, () => seen);
  }
}

export const ended = '[data-outcome=success], [data-outcome=failure]';
export const isKnown = (states: EffectState[]) => !states.includes('unknown') && !states.includes('held');

export function useShopCounter(shop: () => TestShop): () => ShopCounter {
  let console: RunningConsole | undefined;
  let browser: Browser | undefined;
  let counter: ShopCounter;
  beforeAll(async () => {
    console = await startConsole(shop());
    browser = await startBrowser();
    const { page } = await WatchedPage.open(browser, await console.operatorUrl());
    await page.getByLabel('Next order').and(page.locator(':enabled')).waitFor();
    counter = new ShopCounter(page, shop());
  });
  afterAll(async () => {
    await browser?.close();
    await console?.stop();
  });
  return () => counter;
}
