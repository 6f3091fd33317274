import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { maxExperimentBytes } from '#contract/console/experiment-runs.js';
import { newConsoleForTest, type ConsoleForTest } from '#console/console-for-test.js';
import { newTempFolder } from '../../support/run/temp-folder.js';

/** A check starts the command line. */
jest.setTimeout(120_000);

let console: ConsoleForTest;
const runsFolder = newTempFolder();
beforeAll(async () => {
  console = await newConsoleForTest(undefined, { runsFolder, stateFolder: join(runsFolder, 'no-shop') });
});
afterAll(async () => {
  await console.close();
});

async function post(route: string, body: object) {
  const response = await fetch(`${console.url}/api/experiments/${route}`, {
    method: 'POST',
    headers: { authorization: console.bearer('operator'), 'content-type': 'application/json' },
    body: JSON.stringify(body),
  });
  return { status: response.status, body: await response.json() };
}

it('checks a file of the largest size, also if JSON doubles it', async () => {
  const text = 'question: Why?'.padEnd(maxExperimentBytes, '\n');
  expect(await post('checks', { name: 'mine', text })).toMatchObject({ body: { valid: true, trials: 1 } });
});

it('names the place of a mistake, and leaves no run and no file', async () => {
  const file = { name: 'slow-instance', text: 'question: Why?\nlaod: {}' };
  expect((await post('checks', file)).body).toMatchObject({ problems: [{ line: 2, column: 1 }] });
  expect(await post('runs', file)).toMatchObject({
    status: 400,
    body: { detail: expect.stringMatching(/^2:1: unknown key "laod"/) },
  });
  expect(readdirSync(runsFolder)).toEqual([]);
});

it.each([
  ['name', { name: '../mine', text: '' }],
  ['name', { name: '--list', text: '' }],
  ['text', { name: 'mine', text: '问'.repeat(maxExperimentBytes / 2) }],
])('rejects a wrong %s', async (field, file) => {
  for (const route of ['checks', 'runs'])
    expect(await post(route, file)).toMatchObject({ status: 400, body: { errors: [{ field }] } });
});
