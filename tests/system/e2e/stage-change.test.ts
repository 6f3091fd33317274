import { writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { dataFolderOf, findStateFolder } from '#launcher/state/state-folder.js';
import { changeStage, openOperatorSession } from './console-session.js';
import { expectOpen, useLaunchedShops } from './launched-shops.js';
import { Customer } from './shop-client.js';

const { create } = useLaunchedShops();

it('changes the stage from the console, keeps the accounts, and starts the former stage after a failure', async () => {
  const shop = await create();
  await shop.start();
  const customer = await Customer.open(shop.url, 123);
  const session = await openOperatorSession(shop);
  const consolePid = await shop.pidOf('console');

  expect(await changeStage(session, 2)).toMatchObject({ from: 1, state: 'ready' });
  expect(await shop.status()).toMatchObject({ stage: 2 });
  expect(await customer.balanceMinor()).toBe(123);

  // Occupy the port that stage 3 needs for its second instance. The change must fail before it stops stage 2, so
  // PostgreSQL keeps its pid.
  const serverPid = await shop.pidOf('postgres');
  const squatter = createServer();
  await new Promise<void>((resolve) => squatter.listen(shop.port + 1, '127.0.0.1', resolve));
  try {
    const { state, lines } = await changeStage(session, 3);
    expect([state, lines.join('\n')]).toEqual([
      'failed',
      expect.stringMatching(new RegExp(`port ${shop.port + 1} is in use`)),
    ]);
  } finally {
    await new Promise((resolve) => squatter.close(resolve));
  }
  expect(await shop.pidOf('postgres')).toBe(serverPid);

  // A file in place of nginx's folder makes stage 4 fail late, after stage 2 has stopped. Stage 2 must start again.
  writeFileSync(join(dataFolderOf(findStateFolder(shop.stateFolder)!), 'nginx'), '');
  const failed = await changeStage(session, 4);
  expect([failed.state, failed.lines.join('\n')]).toEqual([
    'failed',
    expect.stringContaining('stage 2 starts again'),
  ]);
  expect(await shop.status()).toMatchObject({ stage: 2 });
  await expectOpen(shop);
  expect(await shop.pidOf('console')).toBe(consolePid);
});
