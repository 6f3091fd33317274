// Real servers and clients read what the quoting functions write.
import { execFileSync } from 'node:child_process';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it, jest } from '@jest/globals';
import * as fc from 'fast-check';
import { Redis } from 'ioredis';
import { conninfoValue, pgpassField } from '#database/postgres/quote.js';
import { listPostgres } from '#bootstrap/install/find-postgres.mjs';
import { CacheStore } from '#cache/cache-store.js';
import { createLogger } from '#service-kit/logging/logger.js';
import { newTempFolder } from '../../support/run/temp-folder.js';
import { newMetricsForTest, newPostgresForTest } from '../integration/postgres-for-test.js';
import { newRedisForTest } from '../integration/redis-for-test.js';
import { waitUntil } from '../e2e/wait-until.js';

jest.setTimeout(60_000);

const signs = Array.from('a \'"\\:$#=*');
const passwords = [
  signs.join(''),
  ...(await fc.sample(fc.string({ unit: fc.constantFrom(...signs), minLength: 1 }), {
    seed: 1,
    numRuns: 10,
  })),
];
const postgres = newPostgresForTest();
afterAll(() => postgres.remove());

it('logs in to PostgreSQL from a connection string and from a password file', async () => {
  const { port, username } = new URL((await postgres.create('quoting')).connectionString);
  const file = join(newTempFolder(), 'pgpass');
  const logIn = (login: string): string =>
    execFileSync(
      join(listPostgres()[0].folder, 'bin/psql'),
      ['-XAtwc', 'SELECT 1', `host=127.0.0.1 port=${port} user=${username} ${login}`],
      { encoding: 'utf8', env: {} },
    );
  for (const password of passwords) {
    await postgres.asSuperuser((client) =>
      client.query(`ALTER ROLE "${username}" PASSWORD ${client.escapeLiteral(password)}`),
    );
    writeFileSync(file, `*:*:*:*:${pgpassField(password)}\n`, { mode: 0o600 });
    expect([logIn(`password=${conninfoValue(password)}`), logIn(`passfile=${conninfoValue(file)}`)]).toEqual([
      '1\n',
      '1\n',
    ]);
  }
  rmSync(file);
});

it('logs in to Redis', async () => {
  const password = `${passwords.join('')}\né`;
  const server = await newRedisForTest(password);
  const redis = new Redis(server.url, { password, maxRetriesPerRequest: 0 });
  try {
    expect(await redis.config('GET', 'requirepass')).toEqual(['requirepass', password]);
  } finally {
    redis.disconnect();
    await server.remove();
  }
});

it('does not log a password that Redis has refused', async () => {
  const server = await newRedisForTest('the right password');
  const lines: string[] = [];
  const logger = createLogger(
    { name: 'test', service: 'inventory', logLevel: 'trace' },
    { write: (line) => lines.push(line) },
  );
  const store = new CacheStore({ url: server.url.replace('//', '//:hunter2@') }, newMetricsForTest(), logger);
  try {
    await waitUntil('the refusal in the log', 30_000, async () =>
      lines.find((line) => line.includes('WRONGPASS')),
    );
    expect(lines.join()).toContain('"args":"[Redacted]"');
    expect(lines.join()).not.toContain('hunter2');
  } finally {
    store.close();
    await server.remove();
  }
});
