import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { connectionOptions } from './connection-options.js';
import { newTempFolder } from '../../../tests/support/run/temp-folder.js';

describe('the options of a connection', () => {
  const folder = newTempFolder();
  const file = join(folder, 'secret');

  it('contain host, port, role, database and password, also with special characters', () => {
    expect(connectionOptions('postgres://or%40ders:p%2Fw@[::1]:5433/shop')).toEqual({
      host: '::1',
      port: 5433,
      user: 'or@ders',
      database: 'shop',
      password: 'p/w',
      ssl: false,
      prefersTls: true,
    });
  });

  it('read the password for each connection, so that a new one needs no restart', async () => {
    const { password } = connectionOptions(`postgres://orders@db/orders?password-file=${file}`);
    const read = password as () => Promise<string>;
    writeFileSync(file, 'first\n');
    expect(await read()).toBe('first');
    writeFileSync(file, 'second\n');
    expect(await read()).toBe('second');
  });

  it.each([
    ['require', { rejectUnauthorized: false }],
    ['verify-ca', { rejectUnauthorized: true, checkServerIdentity: expect.any(Function) }],
    ['verify-full', { rejectUnauthorized: true }],
  ])('follow sslmode=%s as libpq does', (mode, expected) => {
    expect(connectionOptions(`postgres://orders@db/orders?sslmode=${mode}`).ssl).toEqual(expected);
  });
});
