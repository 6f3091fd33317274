import { afterAll, beforeAll, expect, it } from '@jest/globals';
import type { Page } from 'playwright-core';
import { ControlClient } from '#client/control-client.js';
import { FrontDoorClient } from '#client/front-door-client.js';
import { inChinese } from '#rendering/chinese-invariants.js';
import { waitUntil } from '../e2e/wait-until.js';
import type { ConsoleUnderTest } from './describe-console.js';
import { ordersOfVisitor } from './orders-of-visitor.js';
import type { WatchedPage } from './watched-page.js';

/** The page sends so many orders with one click. */
const manyOrders = 20;
const maxTabs = 60;
const settleDeadlineMs = 30_000;

/** The Shop screen with the orders of one visitor. */
export function describeShopping(console: () => ConsoleUnderTest, hasCoordinator: boolean): void {
  let watched: WatchedPage;
  beforeAll(async () => {
    watched = await console().openPage('/?lang=en');
  });
  afterAll(() => watched.close());

  it('places an order with the keyboard only, and offers no faults to a visitor', async () => {
    const { page, problems } = watched;
    await tabTo(page, 'Buy for');
    await page.keyboard.press('Enter');
    await page.locator('[data-outcome=success]').waitFor();
    expect(await page.getByLabel('Next order').isDisabled()).toBe(true);
    expect(problems).toEqual([]);
  });

  it('shows a sold-out product as a failure', async () => {
    const { page } = watched;
    await page.getByRole('button', { name: 'One Moon Lamp more' }).click();
    await page.getByRole('button', { name: 'Buy for' }).click();
    const card = page.locator('[data-outcome=failure]');
    await card.getByText(/Money: (untouched|rolled back)/).waitFor();
    expect(await card.innerText()).toMatch(/Sold out\.\s+Stock: untouched\s+Money: .*\s+HTTP 409/);
    await page.getByRole('button', { name: 'One Moon Lamp less' }).click();
  });

  if (hasCoordinator)
    it('offers a visitor only the safe protocols', async () => {
      const visitor = await console().openPage('/?lang=en&protocol=none');
      const choice = visitor.page.getByLabel('Commit protocol');
      expect(await choice.inputValue()).toBe('');
      expect((await choice.locator('option').allInnerTexts()).sort()).toEqual([
        '2pc',
        'default',
        'saga',
        'tcc',
      ]);
      await visitor.close();
    });

  it('counts the same orders as the shop', async () => {
    const { page } = watched;
    const count = async (outcome: string): Promise<number> =>
      Number(await page.locator(`[data-count=${outcome}]`).innerText());
    const before = (await count('success')) + (await count('failure'));
    await page.getByRole('button', { name: `${manyOrders} orders at once` }).click();
    const shown = await waitUntil('the outcome of all orders', settleDeadlineMs, async () => {
      const counts = { CONFIRMED: await count('success'), REJECTED: await count('failure') };
      return counts.CONFIRMED + counts.REJECTED === before + manyOrders ? counts : undefined;
    });
    expect(await ordersOfVisitor(page, console().shop)).toEqual(shown);
    expect(shown.CONFIRMED).toBeGreaterThan(0);
  });

  it('has a Chinese name for every invariant', async () => {
    const { url, adminToken } = console().shop;
    const { laws } = await new ControlClient(new FrontDoorClient(url), adminToken).invariants(0);
    expect(laws.map(({ name }) => name).filter((name) => inChinese(name) === name)).toEqual([]);
  });
}

/** Presses the tabulator until the focus is on a button with this text. */
async function tabTo(page: Page, text: string): Promise<void> {
  await page.getByRole('button', { name: text, disabled: false }).waitFor();
  for (let tabs = 0; tabs < maxTabs; tabs += 1) {
    await page.keyboard.press('Tab');
    const focused = await page.evaluate<string>('document.activeElement.textContent');
    if (focused.startsWith(text)) return;
  }
  throw new Error(`${maxTabs} steps with the keyboard do not reach "${text}"`);
}
