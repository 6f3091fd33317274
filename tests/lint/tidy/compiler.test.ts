import { realpathSync } from 'node:fs';
import path from 'node:path';
import { expect, test } from '@jest/globals';

const packages = path.join(import.meta.dirname, '../../../../node_modules');

test('tsc is that of `typescript`, as long as the lock file nests @typescript/old', () => {
  expect(realpathSync(path.join(packages, '.bin/tsc'))).toBe(
    realpathSync(path.join(packages, 'typescript/bin/tsc')),
  );
});
