import { expect, it } from '@jest/globals';
import { newConsoleForTest } from '../console-for-test.js';

it('only an operator may read the errors of an order', async () => {
  const { url, bearer, close } = await newConsoleForTest();
  const codeFor = async (role: 'visitor' | 'operator'): Promise<unknown> => {
    const path = '/api/orders/01a283f5-70f9-751b-8a5f-5bb268b0f9df/errors';
    const response = await fetch(url + path, { headers: { authorization: bearer(role) } });
    return ((await response.json()) as { code: string }).code;
  };
  try {
    expect([await codeFor('visitor'), await codeFor('operator')]).toEqual([
      'operator-required',
      'shop-unavailable',
    ]);
  } finally {
    await close();
  }
});
