/** Database connections must be created by connect.ts, because it applies the session settings that our SQL needs. */
import path from 'node:path';
import { expect, it } from '@jest/globals';
import { readTextFiles, type TextFile } from './sources.js';

const product = /^(packages|services|tools|examples)\/.*(?<!\.test|-for-test)\.ts$/;
const opensConnection =
  /\b(new|extends) pg\.(Client|Pool)\b|import (\w+, )?\{[^}]*(?<!type )\b(Client|Pool)\b[^}]*\} from 'pg'/;

const filesWithConnections = (files: TextFile[]): string[] =>
  files.filter((file) => product.test(file.path) && opensConnection.test(file.text)).map((file) => file.path);

it.each([
  ['new pg.Client(url)', true],
  ['new pg.Pool({})', true],
  ["import { Client, DatabaseError } from 'pg';", true],
  ["import type { Client } from 'pg';", false],
  ["import { DatabaseError, type Pool } from 'pg';", false],
])('%s counts as a connection: %s', (text, isFound) => {
  expect(filesWithConnections([{ path: 'tools/a.ts', text }])).toEqual(isFound ? ['tools/a.ts'] : []);
});

it('only connect.ts creates connections to PostgreSQL; other files call its newClient, newPool or withClient', () => {
  const files = readTextFiles(path.join(import.meta.dirname, '../../../..'));
  expect(filesWithConnections(files)).toEqual(['packages/database/postgres/connect.ts']);
});
