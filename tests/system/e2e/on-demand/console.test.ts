import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { ControlClient } from '#client/control-client.js';
import { FrontDoorClient } from '#client/front-door-client.js';
import { sessionSchema } from '#contract/console/session.js';
import type { RunState, RunSummary } from '#contract/console/runs.js';
import { findFreePorts } from '#launcher/system/ports.js';
import { startBrowser } from '../../console/browser.js';
import { startConsole, type RunningConsole } from '../../console/running-console.js';
import { WatchedPage } from '../../console/watched-page.js';
import { useShop } from '../shop.js';
import { waitUntil } from '../wait-until.js';
import { newTempFolder } from '../../../support/run/temp-folder.js';

const healDeadlineMs = 90_000;
const continueDeadlineMs = 15_000;

/** Failures of the console itself, and of everything that its picture comes from. */
describe('a console that ends', () => {
  const shop = useShop(10);
  const runsFolder = newTempFolder();
  let port = 0;
  let console: RunningConsole;
  beforeEach(async () => {
    port = (await findFreePorts(1))[0] ?? 0;
    console = await startConsole(shop(), { port, runsFolder });
  });
  afterEach(() => console.stop());

  const restart = async (): Promise<void> => {
    await console.stop('SIGKILL');
    console = await startConsole(shop(), { port, runsFolder });
  };

  it('leaves a lab that heals the shop, and shows its end after a restart', async () => {
    const control = new ControlClient(new FrontDoorClient(shop().url), shop().adminToken);
    const { mode, synchronous } = await control.database.read();
    const call = await asOperator(console.url, shop().adminToken);
    const { id } = await call<RunState>('POST', '/api/runs', { kind: 'cap', parameters: { seconds: 2 } });
    await restart();
    const run = await waitUntil('the end of the lab', healDeadlineMs, async () => {
      const found = (await call<RunSummary[]>('GET', '/api/runs')).find((one) => one.id === id);
      return found?.state === 'running' ? undefined : found;
    });
    expect(run.state).toBe('passed');
    expect(await control.database.read()).toMatchObject({ mode, synchronous });
    expect((await shop().verify()).laws.filter(({ ok }) => !ok)).toEqual([]);
  });

  it('continues on the same page, also after restarts of nginx and the control plane', async () => {
    const browser = await startBrowser();
    try {
      const { page } = await WatchedPage.open(browser, `${console.url}/topology?traffic=off`);
      await page.locator('[data-node]').first().waitFor();
      await page.evaluate(`globalThis.isSamePage = true`);
      for (const name of ['nginx', 'control-plane', 'console']) {
        if (name === 'console') await restart();
        else process.kill(await shop().pidOf(name), 'SIGKILL');
        await waitUntil(`new requests on the page after the end of ${name}`, continueDeadlineMs, async () => {
          const before = await page.locator('[data-requests=success]').innerText();
          await fetch(`${shop().url}/api/products/MUG-BLU-1`).catch(() => undefined);
          return (await page.locator('[data-requests=success]').innerText()) === before ? undefined : true;
        });
      }
      expect(await page.evaluate('globalThis.isSamePage')).toBe(true);
    } finally {
      await browser.close();
    }
  });
});

async function asOperator(
  url: string,
  adminToken: string,
): Promise<<Result>(method: string, route: string, body?: object) => Promise<Result>> {
  const json = { 'content-type': 'application/json' };
  const opened = await fetch(`${url}/api/session`, {
    method: 'POST',
    headers: json,
    body: JSON.stringify({ adminToken }),
  });
  const { token } = sessionSchema.parse(await opened.json());
  return async <Result>(method: string, route: string, body?: object): Promise<Result> => {
    const response = await fetch(url + route, {
      method,
      headers: { authorization: `Bearer ${token}`, ...(body !== undefined && json) },
      ...(body !== undefined && { body: JSON.stringify(body) }),
    });
    if (!response.ok) throw new Error(`${method} ${route}: ${response.status} ${await response.text()}`);
    return (await response.json()) as Result;
  };
}
