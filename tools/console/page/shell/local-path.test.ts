import { expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { localPath } from './local-path.js';

it('keeps every address on this site', async () => {
  const site = 'http://localhost:8081';
  const address = fc.string({
    unit: fc.constantFrom('/', '\\', '.', '\t', 'example.invalid', 'x:', 'https:', '%2e'),
  });
  await fc.assert(
    fc.property(address, (typed) => {
      fc.pre(URL.canParse(typed, site));
      expect(new URL(localPath(new URL(typed, site).pathname), site).origin).toBe(site);
    }),
    { seed: 1, numRuns: 1_000, examples: [['/.//example.invalid/']] },
  );
});
