import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it } from '@jest/globals';
import { repository, useShop } from './shop.js';
import { describeStandardClients } from './standard-clients.js';

const shop = useShop(10);
const page = readFileSync(join(repository, 'docs/guide/call-the-api.md'), 'utf8');
const blocksOf = (language: string) =>
  [...page.matchAll(new RegExp(`^\`\`\`${language}\n(.*?)^\`\`\``, 'gms'))]
    .map(([, block]) => block)
    .join('');

/** Numbers the ids in the order of their appearance, and removes the times. */
function withoutVaryingParts(text: string) {
  const uuid = /[\da-f]{8}-[\da-f-]{27}/g;
  const ids = [...new Set(text.match(uuid))];
  return text.replace(uuid, (id) => `id-${ids.indexOf(id)}`).replace(/carol-\d+|\d{4}-[\d-]+T[\d:.]+Z/g, '…');
}

it('the commands of "Call the API" print what the page shows', async () => {
  const npx = `npx() { shift; "${process.execPath}" bootstrap/cli.mjs "$@" --state "${shop().stateFolder}"; }`;
  // On a busy machine the first order can get a 202 too. The test then repeats it, as the client's rule demands.
  const commands = blocksOf('sh')
    .replace('http://localhost:8080', shop().url)
    .replace(/^order first-key$/m, 'until order first-key | grep -v " 202$"; do sleep 1; done');
  const { stdout } = await promisify(execFile)('bash', ['-ec', `${npx}\n${commands}`], {
    cwd: repository,
    env: { ...process.env, no_proxy: '127.0.0.1' },
    timeout: 100_000,
  });
  expect(withoutVaryingParts(stdout)).toBe(withoutVaryingParts(blocksOf('text')));
});

describeStandardClients(shop);
