import { expect, it } from '@jest/globals';
import type { Page, Request } from 'playwright-core';
import type { OrderCause } from '#contract/console/order-causes.js';
import type { ConsoleUnderTest } from './describe-console.js';

/** The third outcome, caused on the page by an operator. */
export function describeTimeout(console: () => ConsoleUnderTest, cause: OrderCause): void {
  it(`shows a timeout, and keeps it beside the final outcome: ${cause}`, async () => {
    const watched = await console().openPage(await console().console.operatorUrl());
    const { page } = watched;
    const keys = collectKeys(page);
    await page.getByLabel('Next order').selectOption(cause);
    await page.getByRole('button', { name: 'Buy for' }).click();
    const card = page.locator('[data-outcome=success]');
    await card.waitFor();
    const key = await card.getAttribute('data-key');
    const shown = await page.evaluate<string[]>('shownOutcomes');
    expect(shown).toEqual(['sending', 'timeout', 'success'].map((outcome) => `${key} ${outcome}`));
    expect(new Set(keys)).toEqual(new Set([key]));
    expect(await page.locator('[data-count=timeout]').innerText()).toBe('1');
    expect(await page.locator('[data-outcome=timeout]').getAttribute('data-key')).toBe(key);
    expect(watched.problems).toEqual([]);
    await expectNoSecret(page, console().shop.adminToken);
    await watched.close();
  });
}

/** Idempotency keys of all attempts. */
function collectKeys(page: Page): string[] {
  const keys: string[] = [];
  page.on('request', (request: Request) => {
    if (request.method() !== 'POST' || !request.url().endsWith('/api/shop/orders')) return;
    keys.push((request.postDataJSON() as { key: string }).key);
  });
  return keys;
}

/** The address and the storage of an operator's browser have no admin token, and no code that still works. */
async function expectNoSecret(page: Page, adminToken: string): Promise<void> {
  expect(new URL(page.url()).hash).toBe('');
  const storage = await page.context().storageState();
  expect(storage.origins).toHaveLength(1);
  expect(JSON.stringify(storage)).not.toContain(adminToken);
}
