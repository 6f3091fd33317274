import { expect, it } from '@jest/globals';
import { readValues } from '../plan/topology.js';
import { chartFolder } from '../repository.js';
import { upOptionsOf } from './opened-data.js';

it('suggests --external only with values that name an external server', () => {
  const plain = readValues(chartFolder, 7);
  const withRedis = { ...plain, redis: { ...plain.redis, externalUrl: 'redis://cache.example' } };
  const withPostgres = { ...plain, postgres: { ...plain.postgres, enabled: false } };
  expect(upOptionsOf(plain, ' --external --detach')).toBe('--stage 7 --detach');
  for (const values of [withRedis, withPostgres])
    expect(upOptionsOf(values, ' --external --detach')).toMatch(/ --external --detach$/);
});
