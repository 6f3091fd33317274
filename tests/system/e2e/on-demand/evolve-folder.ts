/** Helper functions for the tests of `evolve`. Importing this file also gives each test a new state folder. */
import { afterEach, beforeEach, expect, jest } from '@jest/globals';
import { findStateFolder, type StateFolder } from '#launcher/state/state-folder.js';
import { UsedFolder, type Output } from '../../crash/used-folder.js';
import { TestCustomer } from '../../../support/customer/test-customer.js';
import { waitUntil } from '../wait-until.js';

jest.setTimeout(900_000);

export let folder: UsedFolder;
beforeEach(async () => {
  folder = await UsedFolder.create();
});
afterEach(() => folder.shop.remove(), 120_000);

export const succeeds = (text = '') => ({ exitCode: 0, text: expect.stringContaining(text) });
export const fails = (text: string) => ({ exitCode: 1, text: expect.stringContaining(text) });

export const oneReplica = '--set postgres.replicas=1';
export const notesProgram = 'dist/tests/system/crash/combinations/notes/main.js';
export const notesIn = (database: string, program = notesProgram) =>
  `--set-json 'services.notes=${JSON.stringify({ program, replicas: 1, database, routes: ['/api/notes'] })}'`;

export async function sellingShop(stage: number, options = ''): Promise<TestCustomer> {
  expect(await folder.up(stage, options)).toEqual(succeeds());
  const customer = await TestCustomer.open(folder.shop.url);
  await customer.order();
  return customer;
}

export async function databaseNames(server?: string): Promise<string[]> {
  const text = `SELECT datname FROM pg_database WHERE datname !~ '^(template.|postgres|cluster)$' ORDER BY 1`;
  return (await folder.sql('postgres', text, server)).map(({ datname }) => datname!);
}

export const stateFolder = (): StateFolder => findStateFolder(folder.shop.stateFolder)!;

export const untilLauncherEnds = () =>
  waitUntil('the end of the launcher', 120_000, () => folder.stage === undefined || undefined);

/**
 * Expects the command `words` to be refused with `reason`, and runs the last command that the refusal suggests.
 * @param options are appended to the suggested command
 */
export async function followRefusal(words: string, reason: string, options = ''): Promise<Output> {
  const refusal = await folder.tristate(words);
  expect(refusal).toEqual(fails(reason));
  const command =
    refusal.text.match(/^ {2}(npx tristate|env PGPASSWORD|kill|mv|df) ?.*/gm)?.at(-1) ?? 'false';
  const output = await folder.paste(`${command.trim()} ${options}`);
  expect(output.exitCode === 0 ? 'succeeds' : `${command}\n${output.text}`).toBe('succeeds');
  return output;
}
