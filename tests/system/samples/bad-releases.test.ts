/** A sample of the catalogue. `npm run test:bad-releases` runs all of it. */
import { afterAll, expect, it } from '@jest/globals';
import { repositoryRoot } from '#launcher/repository.js';
import { releases } from '../bad-releases/catalogue.js';
import { hasEffect } from '../bad-releases/judge.js';
import { Programs } from '../bad-releases/programs.js';
import { tryReleases } from '../bad-releases/try-releases.js';

const programs = new Programs(repositoryRoot);
afterAll(() => programs.remove());

it('finds and repairs a wrong debit, and passes a harmless change', async () => {
  const sample = releases.filter(({ name }) => ['debit-adds-fee', 'stored-items-sorted'].includes(name));
  const results = [];
  for await (const { release, watch, repair } of tryReleases(programs, sample))
    results.push([release.name, hasEffect(watch.truth), watch.result, repair?.result]);
  expect(results).toEqual([
    ['debit-adds-fee', true, 'found', 'exact'],
    ['stored-items-sorted', false, 'passed', 'no-damage'],
  ]);
}, 900_000);
