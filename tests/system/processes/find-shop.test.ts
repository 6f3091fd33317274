import { writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';

import { findShop } from '#cli/find-shop.js';
import { newProgram } from '#cli/all-commands.js';
import { newTempFolder } from '../../support/run/temp-folder.js';

const adminToken = 'the-admin-token';

const folder = newTempFolder();
let server: Server;
let url: string;

/** Checks the token as the shop does. */
beforeAll(async () => {
  server = createServer(({ url: path, headers }, response) => {
    if (path === '/healthz') response.writeHead(200);
    else if (path !== '/control/settings') response.writeHead(404);
    else response.writeHead(headers.authorization === `Bearer ${adminToken}` ? 200 : 401);
    response.end();
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
});

afterAll(async () => {
  server.closeAllConnections();
  await new Promise((resolve) => server.close(resolve));
});

function fileWith(content: string | Buffer): string {
  const path = join(folder, 'token');
  writeFileSync(path, content);
  return path;
}

describe('the shop of a command', () => {
  test('is found by its address and the file with its admin token', async () => {
    const adminTokenFile = fileWith(`${adminToken}\n`);
    const shop = await findShop({ state: folder, url: `${url}/`, adminTokenFile });
    expect(shop).toMatchObject({ url, adminToken, launched: undefined });
  });

  test('is found without a scheme, and with a token that PowerShell has saved', async () => {
    const adminTokenFile = fileWith(Buffer.from(`\uFEFF${adminToken}\r\n`, 'utf16le'));
    const shop = await findShop({ state: folder, url: new URL(url).host, adminTokenFile });
    expect(shop).toMatchObject({ url, adminToken });
  });

  test('needs an admin token only for commands that use it', async () => {
    const shop = await findShop({ state: folder, url });
    expect(() => shop.control).toThrow(/needs the admin token .* --admin-token-file/);
  });

  test('is the one of the state folder, if there is no address', async () => {
    await expect(findShop({ state: folder })).rejects.toThrow(/Nothing is running.*tristate up/);
  });

  test.each([
    ['another scheme', 'ftp://localhost', adminToken, /"ftp:..localhost" is not the address/],
    ['an address with a path', 'http://localhost/shop', adminToken, /is not the address of a shop/],
    [
      'a login in the address',
      'http://ann:hunter2@localhost',
      adminToken,
      /^--url takes neither(?!.*hunter2)/,
    ],
    ['a query in the address', 'localhost/?token=hunter2', adminToken, /^--url takes neither(?!.*hunter2)/],
    ['a port without a server', 'http://127.0.0.1:2', adminToken, /Cannot reach .*ECONNREFUSED.*--url/],
    ['the token of another shop', undefined, 'another-token', /rejects the admin token/],
    ['an empty file', undefined, '\n', /does not contain an admin token/],
  ])('is not found with %s', async (_, address, token, message) => {
    const options = { state: folder, url: address ?? url, adminTokenFile: fileWith(token) };
    await expect(findShop(options)).rejects.toThrow(message);
  });

  test.each([
    ['missing', 'missing', /missing: there is no such file/],
    ['a folder', '.', /it is a folder/],
  ])('is not found if the file of the token is %s', async (_, name, message) => {
    const options = { state: folder, url, adminTokenFile: join(folder, name) };
    await expect(findShop(options)).rejects.toThrow(message);
  });

  test('cannot be named by a state folder and an address at the same time', async () => {
    const program = newProgram();
    const verify = program.commands.find((command) => command.name() === 'verify');
    verify?.exitOverride().configureOutput({ writeErr: () => undefined });
    const parsing = program.parseAsync(['verify', '--state', folder, '--url', url], { from: 'user' });
    await expect(parsing).rejects.toMatchObject({ code: 'commander.conflictingOption' });
  });
});
