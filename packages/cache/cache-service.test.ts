import { beforeEach, expect, it } from '@jest/globals';
import { startPosition } from './cache-options.js';
import { CacheService } from './cache-service.js';
import type { Cache } from './cache.js';

let nowMs: number;
let readIdentity: () => Promise<string>;
let caches: CacheService<string>;

/** Each cache returns the identity of its database as every value. */
const newCache = (identity: string) =>
  ({ read: async () => ({ value: identity }), close: () => undefined }) as unknown as Cache<string>;
const read = async () => (await caches.read('MUG', { allowed: true, atLeast: startPosition })).value;

beforeEach(async () => {
  [nowMs, readIdentity] = [0, async () => 'first'];
  caches = new CacheService(
    { close: () => undefined },
    newCache,
    () => readIdentity(),
    () => nowMs,
  );
  await read();
});

it('notices a replaced database before the first read after a pause', async () => {
  readIdentity = async () => 'restored';
  expect(await read()).toBe('first');
  nowMs += 1_001;
  expect(await read()).toBe('restored');
});

it.each([
  ['fails', () => Promise.reject(new Error('no primary'))],
  ['is silent', () => new Promise<string>(() => undefined)],
])('keeps serving while the database %s', async (_, unavailable) => {
  readIdentity = unavailable;
  nowMs += 1_001;
  expect(await read()).toBe('first');
});
