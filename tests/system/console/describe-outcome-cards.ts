import { expect, it } from '@jest/globals';
import type { Page } from 'playwright-core';
import type { ConsoleUnderTest } from './describe-console.js';
import { ordersOfVisitor } from './orders-of-visitor.js';

/** The three buttons of the first screen. The shop's own list of orders shows what they have really done. */
export function describeOutcomeCards(console: () => ConsoleUnderTest, canTimeOut: boolean): void {
  it('gives a visitor a real success and failure, and a recorded timeout that orders nothing', async () => {
    const watched = await console().openPage('/?lang=en');
    const { page } = watched;
    const timeout = page.locator('.card.timeout');
    expect(await timeout.innerText()).toContain('only operators may inject faults');
    // The recording comes first, because on a busy machine a real order can time out too.
    await timeout.getByRole('button', { name: 'Play a recorded timeout' }).click();
    await timeout.getByRole('button', { name: 'Retry with the same key' }).click();
    await timeout.getByText('Recorded The retry found the order confirmed.').waitFor();
    expect(await page.locator('[data-count]').allInnerTexts()).toEqual(['0', '0', '0']);
    await timeout.getByRole('link', { name: 'Messages' }).click();
    await page.getByText('A recorded order').waitFor();
    await page.goBack();
    await causeSuccessAndFailure(page);
    expect(await ordersOfVisitor(page, console().shop)).toEqual({ CONFIRMED: 1, REJECTED: 1 });
    await page.getByRole('link', { name: 'Follow one order' }).click();
    await page.locator('.order-figures').getByText('aborted').waitFor();
    expect(watched.problems).toEqual([]);
    await watched.close();
  });

  if (canTimeOut)
    it('gives an operator all three outcomes side by side, and charges each order once', async () => {
      const watched = await console().openPage(await console().console.operatorUrl());
      const { page } = watched;
      await causeSuccessAndFailure(page);
      const timeout = page.locator('.card.timeout');
      await timeout.getByRole('button').click();
      // Only at stage 10 does the retry wait for a click.
      if (console().shop.stage === 10) await timeout.getByRole('button', { name: 'Retry' }).click();
      await page.locator('[data-count=success]:text-is("2")').waitFor();
      expect(await timeout.innerText()).toMatch(
        /The retry found the order confirmed\.\s+\d+ attempts, one order/,
      );
      expect(await page.locator('.card[data-outcome] a').count()).toBe(3);
      expect(await ordersOfVisitor(page, console().shop)).toEqual({ CONFIRMED: 2, REJECTED: 1 });
      await timeout.getByRole('link', { name: 'Messages' }).click();
      await page.getByText('An order of this shop').waitFor();
      await page.getByText('now the customer knows: success').waitFor();
      expect(await page.locator('.truths').innerText()).toMatch(/could not tell.*found it confirmed/s);
      expect(watched.problems).toEqual([]);
      await watched.close();
    });

  it('keeps the key of a purchase through a double click, a lost response, a reload and a login', async () => {
    const watched = await console().openPage('/?lang=en');
    const { page } = watched;
    const keys = new Set<string>();
    const orderIds = new Set<string>();
    let losesResponses = true;
    await page.route('**/api/shop/orders', async (route) => {
      keys.add(route.request().postDataJSON().key);
      const response = await route.fetch();
      const { orderId } = await response.json();
      if (orderId !== undefined) orderIds.add(orderId);
      // A reload may have ended the request already.
      await (losesResponses ? route.abort() : route.fulfill({ response })).catch(() => undefined);
    });
    await page.getByRole('button', { name: 'Order two mugs' }).dblclick();
    const unknown = page.locator('.card.timeout').getByText('The page retries with the same key');
    await unknown.waitFor();
    await page.reload();
    await unknown.waitFor();
    expect(await page.locator('.card.timeout time').innerText()).not.toBe('0 ms');
    await page.goto(`${page.url()}${new URL(await console().console.operatorUrl()).hash}`);
    await page.getByLabel('Next order').and(page.locator(':enabled')).waitFor();
    losesResponses = false;
    await page.getByText('The retry found the order confirmed').waitFor();
    await page.unrouteAll({ behavior: 'wait' });
    expect([keys.size, orderIds.size, await ordersOfVisitor(page, console().shop)]).toEqual([
      1,
      1,
      { CONFIRMED: 1, REJECTED: 0 },
    ]);
    await watched.close();
  });

  describeHeldKey(console);
  describeImpatientBuyer(console);
}

function describeImpatientBuyer(console: () => ConsoleUnderTest): void {
  it('buys once if Buy is clicked again while the outcome is unknown', async () => {
    const watched = await console().openPage('/?lang=en');
    const { page } = watched;
    const keys = new Set();
    let isConnected = false;
    await page.route('**/api/shop/orders', async (route) => {
      keys.add(route.request().postDataJSON().key);
      await (isConnected ? route.continue() : route.abort());
    });
    for (const name of ['Buy for', 'Buy for', 'Retry open order']) {
      await page.getByRole('button', { name }).click();
      await page.locator('.card.timeout').getByText('The page retries with the same key').waitFor();
    }
    isConnected = true;
    await page.getByText('The retry found the order confirmed').waitFor();
    await page.unrouteAll({ behavior: 'wait' });
    expect([keys.size, await ordersOfVisitor(page, console().shop)]).toEqual([
      1,
      { CONFIRMED: 1, REJECTED: 0 },
    ]);
    await watched.close();
  });
}

function describeHeldKey(console: () => ConsoleUnderTest): void {
  it('buys once while Enter is held down', async () => {
    const watched = await console().openPage('/?lang=en');
    const { page } = watched;
    await page.getByRole('button', { name: 'Buy for', disabled: false }).focus();
    for (let repeat = 0; repeat < 3; repeat += 1) await page.keyboard.down('Enter');
    await page.keyboard.up('Enter');
    // The newest order has this card, so no order is still on its way.
    await page.locator('[data-outcome=success]').waitFor();
    expect(await ordersOfVisitor(page, console().shop)).toEqual({ CONFIRMED: 1, REJECTED: 0 });
    await watched.close();
  });
}

async function causeSuccessAndFailure(page: Page): Promise<void> {
  await page.getByRole('button', { name: 'Order two mugs' }).click();
  await page.locator('[data-outcome=success]').getByText('Order confirmed: 2 ×').waitFor();
  await page.getByRole('button', { name: 'Order a sold-out lamp' }).click();
  await page.locator('[data-outcome=failure]').getByText('Sold out.').waitFor();
}
