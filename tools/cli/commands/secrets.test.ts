import { createHash } from 'node:crypto';
import { describe, expect, test } from '@jest/globals';
import { newSecrets } from './secrets.js';

describe('tristate secrets', () => {
  test('prints keys by which the services recognize each other', () => {
    const [keys] = newSecrets({ release: 'shop', namespace: 'first' });
    expect(keys?.metadata).toEqual({ name: 'shop-keys', namespace: 'first' });
    const callers = JSON.parse(keys?.stringData['callers.json'] ?? '{}') as Record<string, string>;
    const key = keys?.stringData['order.service-key'] ?? '';
    expect(callers['order']).toBe(createHash('sha256').update(key).digest('hex'));
    expect(callers).not.toHaveProperty('front-door');
  });

  test('prints new database passwords for all stages', () => {
    const newPasswords = () => newSecrets({ release: 'shop', only: 'database' })[0]?.stringData ?? {};
    const [first, second] = [newPasswords(), newPasswords()];
    expect(Object.keys(first)).toEqual(
      expect.arrayContaining(['shop.password', 'orders.password', 'failover.password']),
    );
    expect(second['orders.password']).not.toBe(first['orders.password']);
  });
});
