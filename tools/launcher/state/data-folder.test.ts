import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { prepareDataFolders } from './data-folder.js';
import { dataFolderOf, openStateFolder } from './state-folder.js';
import { newTempFolder } from '../../../tests/support/run/temp-folder.js';

const folder = newTempFolder();

test('data of another version of PostgreSQL is refused, with the version that can read it', () => {
  const state = openStateFolder(folder);
  expect(prepareDataFolders(state, undefined).postgres.major).toBeGreaterThanOrEqual(15);

  const server = join(dataFolderOf(state), 'postgres-1');
  mkdirSync(server);
  writeFileSync(join(server, 'PG_VERSION'), '9\n');
  expect(() => prepareDataFolders(state, undefined)).toThrow(
    /Install PostgreSQL 9 beside it.*postgresql[-@]9.*micromamba create .* postgresql=9/s,
  );
});
