import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { waitFor } from '#client/wait-for.js';
import { Problem } from '#contract/errors/problem.js';
import { openStateFolder, writeJson } from '#launcher/state/state-folder.js';
import { newTempFolder } from '../../tests/support/run/temp-folder.js';
import { FoundShop } from './find-shop.js';
import { openCustomer } from './open-customer.js';

it.each([undefined, 'bob'])('asks to wait if the user %s is needed during the first start', async (owner) => {
  const launched = { state: openStateFolder(newTempFolder(), []), run: { phase: 'starting' } };
  const shop = new FoundShop('http://localhost:1', 'token', launched);
  await expect(openCustomer(shop, owner, 1_000)).rejects.toThrow(
    'no users until its first start is complete',
  );
});

it.each([
  ['starting', 'The shop is still starting'],
  ['ready', 'wrong-credentials'],
])('explains a refused login while the shop is %s', async (phase, message) => {
  const server = createServer((_request, response) => {
    response.writeHead(401, { 'content-type': 'application/problem+json', connection: 'close' });
    response.end(JSON.stringify(new Problem('wrong-credentials').toDetails()));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  try {
    const state = openStateFolder(newTempFolder(), []);
    writeJson(join(state.secretsFolder, 'users.json'), [{ owner: 'alice', password: 'not yet in use' }]);
    const shop = new FoundShop(`http://127.0.0.1:${server.address().port}`, 'token', {
      state,
      run: { phase },
    });
    await expect(openCustomer(shop, undefined, 60_000)).rejects.toThrow(message);
  } finally {
    server.close();
  }
});

it('logs in again only if the shop no longer accepts the token of the previous command', async () => {
  const token = `header.${Buffer.from('{"sub":"account-1"}').toString('base64url')}.signature`;
  const requests: string[] = [];
  let isAccepted = true;
  const server = createServer(({ method, url }, response) => {
    requests.push(`${method} ${url}`);
    response.writeHead(method === 'POST' || isAccepted ? 200 : 401, { connection: 'close' });
    response.end(JSON.stringify({ token }));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  try {
    const state = openStateFolder(newTempFolder(), []);
    writeJson(join(state.secretsFolder, 'users.json'), [{ owner: 'alice', password: 'secret' }]);
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const shop = new FoundShop(url, 'token', { state, run: { phase: 'ready' } });
    const logIns = (): number => requests.filter((one) => one === 'POST /api/tokens').length;
    await openCustomer(shop, undefined, 60_000);
    // The check of a token has a short timeout, which a busy machine may exceed.
    const isResumed = async (): Promise<boolean> => {
      const before = logIns();
      expect(await (await openCustomer(shop, undefined, 60_000)).bearerToken()).toBe(token);
      return logIns() === before;
    };
    expect(await waitFor(isResumed, { timeoutMs: 20_000 })).toBe(true);
    expect(requests).toContain('GET /api/accounts/account-1');
    isAccepted = false;
    expect(await isResumed()).toBe(false);
  } finally {
    server.close();
  }
});
