import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import { expect, it } from '@jest/globals';
import type { Page } from 'playwright-core';
import { tokenSchema } from '#contract/account/schemas.js';
import { startBrowser } from '../console/browser.js';
import { repository, type TestShop } from './shop.js';
import { ShopClient } from './shop-client.js';

/** openapi-typescript needs the API of TypeScript 6, and npm cannot give a package its own version of a peer. */
const useTypeScript6 = `
import { registerHooks } from 'node:module';

registerHooks({
  resolve: (name, context, next) => next(name === 'typescript' ? '@typescript/typescript6' : name, context),
});
`;

/** A user's program. It compiles only if the generated types are precise. */
const clientProgram = (url: string): string => `
import createClient from 'openapi-fetch';
import type { components, paths } from './api.js';

const client = createClient<paths>({ baseUrl: '${url}' });
const user = { owner: 'generated-client', password: 'a-long-password' };
await client.POST('/api/accounts', { body: { ...user, openingBalanceMinor: 100000 } });
const { data: login } = await client.POST('/api/tokens', { body: user });

async function order(body: components['schemas']['NewOrder'], key: string) {
  const options = { body, headers: { Authorization: 'Bearer ' + login?.token } };
  for (;;) {
    const result = await client.POST('/api/orders', { ...options, params: { header: { 'Idempotency-Key': key } } });
    if (result.data?.status !== 'PENDING') return result;
  }
}

const bought = await order({ items: [{ sku: 'MUG-BLU-1', quantity: 1 }] }, 'one');
const tooMuch = await order({ items: [{ sku: 'MUG-BLU-1', quantity: 1000 }] }, 'many');
// @ts-expect-error: a quantity is a number
const invalid = await order({ items: [{ sku: 'MUG-BLU-1', quantity: 'one' }] }, 'text');
console.log(bought.data?.status, tooMuch.error?.order?.status, invalid.error?.code);
`;

/** The OpenAPI document in the tools for which it is written. */
export function describeApiDocument(shop: () => TestShop): void {
  it('has a target for each reference, and one id for each operation', async () => {
    const { text, body } = await new ShopClient(shop().url).get('/api/openapi.json');
    const values = (key: string): string[] =>
      [...text.matchAll(new RegExp(`"${key}":"(.+?)"`, 'g'))].map(([, value = '']) => value);
    expect(values('\\$ref')).toContain('#/components/schemas/NewOrder');
    for (const reference of values('\\$ref')) expect(body).toHaveProperty(reference.split('/').slice(1));
    expect([...new Set(values('operationId'))]).toEqual(values('operationId'));
  });

  it('places an order with "Try it out", from its examples', async () => {
    const browser = await startBrowser();
    try {
      const page = await browser.newPage();
      await page.goto(`${shop().url}/api/docs`);
      expect(await tryOut(page, 'postAccounts')).toMatchObject({ balanceMinor: 100_000 });
      const { token } = tokenSchema.parse(await tryOut(page, 'postTokens'));
      await page.locator('.auth-wrapper button.authorize').click();
      const form = page.locator('.auth-container', { hasText: 'From POST /api/tokens' });
      await form.locator('input').fill(token);
      await form.locator('button.authorize').click();
      await form.locator('button.btn-done').click();
      expect(await tryOut(page, 'postOrders', { 'Idempotency-Key': 'first' })).toMatchObject({
        status: 'CONFIRMED',
        items: [{ sku: 'MUG-BLU-1', quantity: 1 }],
      });
      expect(await page.locator('.errors-wrapper').allInnerTexts()).toEqual([]);
    } finally {
      await browser.close();
    }
  });

  it('places an order with a client that openapi-typescript generates', async () => {
    const cwd = mkdtempSync(path.join(tmpdir(), 'tristate-client-'));
    const node = (command: string): Promise<{ stdout: string }> =>
      promisify(execFile)(process.execPath, command.split(' '), { cwd });
    try {
      symlinkSync(path.join(repository, 'node_modules'), path.join(cwd, 'node_modules'));
      writeFileSync(
        path.join(cwd, 'api.json'),
        (await new ShopClient(shop().url).get('/api/openapi.json')).text,
      );
      writeFileSync(path.join(cwd, 'main.mts'), clientProgram(shop().url));
      writeFileSync(path.join(cwd, 'hooks.mjs'), useTypeScript6);
      await node('--import ./hooks.mjs node_modules/.bin/openapi-typescript api.json --output api.d.ts');
      const compiled = node(
        'node_modules/.bin/tsc main.mts --strict --skipLibCheck --module nodenext --target es2022',
      );
      expect((await compiled.catch((error: { stdout: string }) => error)).stdout).toBe('');
      expect((await node('main.mjs')).stdout).toBe('CONFIRMED REJECTED validation-failed\n');
    } finally {
      rmSync(cwd, { recursive: true });
    }
  });
}

/** Executes an operation with its example, and returns the response that the page shows. */
async function tryOut(page: Page, id: string, parameters: Record<string, string> = {}): Promise<unknown> {
  const operation = page.locator(`#operations-shop-${id}`);
  await operation.locator('.opblock-summary-control').click();
  await operation.locator('.body-param__example').waitFor();
  await operation.getByRole('button', { name: 'Try it out' }).click();
  for (const [name, value] of Object.entries(parameters)) await operation.getByPlaceholder(name).fill(value);
  await operation.getByRole('button', { name: 'Execute' }).click();
  return JSON.parse(await operation.locator('.live-responses-table .highlight-code pre').innerText());
}
