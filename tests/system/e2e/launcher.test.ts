import { spawn } from 'node:child_process';
import { createServer } from 'node:net';
import { describe, expect, it } from '@jest/globals';
import { openOperatorSession } from './console-session.js';
import { expectGone, expectOpen, useLaunchedShops } from './launched-shops.js';
import { cliPath, isRunning, repository, tristate } from './shop.js';
import { Customer } from './shop-client.js';
import { waitUntil } from './wait-until.js';

/** Two shops at once, Ctrl-C and a killed launcher. Stage 1 is enough, since the launcher is the same at each stage. */
describe('the launcher', () => {
  const { create } = useLaunchedShops();

  it('names the port in use, and the option for another one', async () => {
    const shop = await create();
    const squatter = createServer();
    await new Promise<void>((resolve) => squatter.listen(shop.port, '127.0.0.1', resolve));
    try {
      const { exitCode, stdout, stderr } = await tristate(shop.upArguments);
      expect(exitCode).toBe(1);
      expect(stdout + stderr).toMatch(new RegExp(`${shop.port}.*in use.*--port`, 's'));
      expect(await shop.pids()).toEqual([]);
    } finally {
      await new Promise((resolve) => squatter.close(resolve));
    }
  });

  it('ends the processes of a killed launcher with the next up, and keeps the data', async () => {
    const shop = await create();
    await shop.start();
    const customer = await Customer.open(shop.url, 123);
    const pids = await shop.pids();
    expect(pids).toContain(await shop.pidOf('console'));
    process.kill(await shop.pidOf('launcher'), 'SIGKILL');
    await shop.start();
    await expectGone(pids);
    expect(await customer.balanceMinor()).toBe(123);
    await expectOpen(shop);
    const { url } = await openOperatorSession(shop);
    const start = await fetch(shop.url, { redirect: 'manual' });
    expect([start.status, start.headers.get('location')]).toEqual([302, url]);
  });

  it("starts whatever PostgreSQL's variables in the shell say, and stops everything on Ctrl-C", async () => {
    const shop = await create();
    const args = shop.upArguments.filter((argument) => argument !== '--detach');
    const env = {
      ...process.env,
      PGSSLMODE: 'require',
      PGSSLNEGOTIATION: 'direct',
      PGREPLICATION: 'database',
      PGOPTIONS: '-c no_such_setting=1',
      PGPASSWORD: 'of another server',
    };
    const launcher = spawn(process.execPath, [cliPath, ...args], { cwd: repository, env, stdio: 'ignore' });
    const exit = new Promise<number | null>((resolve) => launcher.once('exit', resolve));
    try {
      await waitUntil('a shop that is ready', 120_000, async () => {
        const { processes } = await shop.status();
        return processes.length > 1 && processes.every(({ state }) => state === 'ready') ? true : undefined;
      });
      const pids = await shop.pids();
      launcher.kill('SIGINT');
      expect([0, 130]).toContain(await exit);
      expect(pids.filter(isRunning)).toEqual([]);
    } finally {
      launcher.kill('SIGKILL');
    }
  });
});
