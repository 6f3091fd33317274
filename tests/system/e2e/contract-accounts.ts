import { randomUUID } from 'node:crypto';
import { expect, it } from '@jest/globals';
import type { Shop } from './contract.js';
import { expectProblem } from './expect-problem.js';
import { accountSchema, Customer, ShopClient } from './shop-client.js';

export function describeAccounts(shop: () => Shop): void {
  const guest = (): ShopClient => new ShopClient(shop().url);

  it('opens an account with its opening balance', async () => {
    const body = { owner: `user-${randomUUID()}`, password: randomUUID(), openingBalanceMinor: 12_345 };
    const answer = await guest().call('POST', '/api/accounts', { body });
    expect(answer.status).toBe(201);
    expect(accountSchema.parse(answer.body)).toMatchObject({ owner: body.owner, balanceMinor: 12_345 });
    expect(answer.text).not.toContain(body.password);
  });

  it('opens only one account for each owner', async () => {
    const { owner } = await Customer.open(shop().url);
    const body = { owner, password: 'another password', openingBalanceMinor: 1 };
    expectProblem(await guest().call('POST', '/api/accounts', { body }), 409, 'owner-taken');
  });

  it('opens only one account for concurrent requests of an owner', async () => {
    const body = { owner: `user-${randomUUID()}`, password: randomUUID(), openingBalanceMinor: 5 };
    const answers = await Promise.all(
      Array.from({ length: 5 }, () => guest().call('POST', '/api/accounts', { body })),
    );
    expect(answers.map((answer) => answer.status).sort()).toEqual([201, 409, 409, 409, 409]);
  });

  it('rejects a wrong password and an unknown owner with the same response', async () => {
    const { owner } = await Customer.open(shop().url);
    const logIn = (body: object) => guest().call('POST', '/api/tokens', { body });
    const wrong = expectProblem(
      await logIn({ owner, password: 'not the password' }),
      401,
      'wrong-credentials',
    );
    const unknown = await logIn({ owner: `nobody-${randomUUID()}`, password: 'not the password' });
    expect(expectProblem(unknown, 401, 'wrong-credentials')).toEqual(wrong);
  });

  it('limits the failed log-ins of one owner, and admits other customers from the same address', async () => {
    const { owner } = await Customer.open(shop().url);
    // Each instance counts by itself, and no stage has more than three. nginx takes the last address of this header.
    let answer;
    for (let guess = 0; guess <= 30 && answer?.status !== 429; guess += 1) {
      const headers = { 'x-forwarded-for': `198.18.0.${guess}, 198.18.1.1` };
      answer = await guest().call('POST', '/api/tokens', {
        body: { owner, password: `guess ${guess}` },
        headers,
      });
    }
    expectProblem(answer, 429, 'too-many-log-ins');
    expect(Number(answer.headers.get('retry-after'))).toBeLessThanOrEqual(60);
    expect((await Customer.open(shop().url)).token).toMatch(/\..*\./);
  });

  it('limits guesses from changing addresses, and admits the customer without a cookie at each instance', async () => {
    const customer = { owner: `user-${randomUUID()}`, password: randomUUID() };
    const logIn = (password: string, headers = {}) =>
      guest().call('POST', '/api/tokens', { body: { ...customer, password }, headers });
    await guest().call('POST', '/api/accounts', { body: { ...customer, openingBalanceMinor: 0 } });
    let checked = 0;
    for (let guess = 0; guess < 60; guess += 1) {
      const claimed = guess % 2 === 0 ? `198.18.2.${guess}` : '127.0.0.1';
      if ((await logIn(`guess ${guess}`, { 'x-forwarded-for': claimed })).status === 401) checked += 1;
    }
    // Twelve at each instance, of which no stage has more than three.
    expect(checked).toBeLessThanOrEqual(36);
    for (let count = 0; count < 3; count += 1) expect((await logIn(customer.password)).status).toBe(201);
  });

  it('shows an account only to its owner', async () => {
    const owner = await Customer.open(shop().url, 777);
    const other = await Customer.open(shop().url);
    const path = `/api/accounts/${owner.accountId}`;
    const own = await owner.get(path);
    expect(own.status).toBe(200);
    expect(accountSchema.parse(own.body)).toEqual({
      id: owner.accountId,
      owner: owner.owner,
      balanceMinor: 777,
    });
    expectProblem(await other.get(path), 403, 'forbidden');
    expectProblem(await guest().get(path), 401, 'unauthenticated');
    expectProblem(await owner.get(`/api/accounts/${randomUUID()}`), 404, 'unknown-account');
  });
}
