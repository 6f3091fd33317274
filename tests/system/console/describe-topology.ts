import { setTimeout as delay } from 'node:timers/promises';
import { expect, it } from '@jest/globals';
import type { Page } from 'playwright-core';
import { ControlClient } from '#client/control-client.js';
import { FrontDoorClient } from '#client/front-door-client.js';
import { ShopClient } from '../e2e/shop-client.js';
import { waitUntil } from '../e2e/wait-until.js';
import type { ConsoleUnderTest } from './describe-console.js';

const countDeadlineMs = 15_000;
/** Longer than the console needs for a new state of the shop. */
const stillMs = 800;

interface RequestCounts {
  readonly success: number;
  readonly failure: number;
}

/** The Topology screen shows what the processes have counted, and nothing else. */
export function describeTopology(console: () => ConsoleUnderTest): void {
  it('counts each request of the visitors once, by its outcome', async () => {
    const { shop, openPage } = console();
    const { page, close } = await openPage('/topology?traffic=off');
    const { processes } = await new ControlClient(new FrontDoorClient(shop.url), shop.adminToken).topology();
    // The page counts from the first response of each process. The second one brings its figures.
    for (const { name } of processes) await page.locator(`[data-node="${name}"] span:not(:empty)`).waitFor();
    // Its first frame may contain the last requests before it was opened.
    const before = await readCounts(page);
    const client = new ShopClient(shop.url);
    for (let request = 0; request < 12; request += 1) {
      await client.get('/api/products/MUG-BLU-1');
      if (request % 3 === 0) await client.get('/api/products/NO-SUCH-SKU');
    }
    const counts = await waitUntil('the counts of all requests', countDeadlineMs, async () => {
      const now = await readCounts(page);
      const [success, failure] = [now.success - before.success, now.failure - before.failure];
      return success + failure >= 16 ? { success, failure } : undefined;
    });
    expect(counts).toEqual({ success: 12, failure: 4 });
    await close();
  });
}

/** Without a click, the screen has real calls to show. */
export function describeOpeningTraffic(console: () => ConsoleUnderTest): void {
  it('opens Topology with traffic, also for a visitor', async () => {
    const { page, problems, close } = await console().openPage('/topology');
    await waitUntil('calls of simulated visitors', countDeadlineMs, async () =>
      (await readCounts(page)).success >= 12 ? true : undefined,
    );
    expect(await page.getByRole('switch').isChecked()).toBe(true);
    expect(problems).toEqual([]);
    await close();
  });
}

/** A stopped process is neither alive nor dead. */
export function describeSilence(console: () => ConsoleUnderTest, name: string): void {
  it('shows a stopped process as silent, moves nothing, and continues with it', async () => {
    const { shop, openPage } = console();
    const { page, close } = await openPage('/topology?traffic=off');
    const inState = (state: string): Promise<void> =>
      page.locator(`[data-node="${name}"][data-state=${state}]`).waitFor();
    await inState('responding');
    const pid = await shop.pidOf(name);
    process.kill(pid, 'SIGSTOP');
    try {
      await inState('silent');
      await waitForStillness(page);
    } finally {
      process.kill(pid, 'SIGCONT');
    }
    await inState('responding');
    await close();
  });
}

async function readCounts(page: Page): Promise<RequestCounts> {
  const read = async (outcome: string): Promise<number> =>
    Number((await page.locator(`[data-requests=${outcome}]`).innerText()).replaceAll(/\D/g, ''));
  return { success: await read('success'), failure: await read('failure') };
}

/** Waits until the canvas of the page is not drawn any more. */
async function waitForStillness(page: Page): Promise<void> {
  await waitUntil('the end of all motion', countDeadlineMs, async () => {
    const before = await page.evaluate<number>('measured.frames');
    await delay(stillMs);
    return (await page.evaluate<number>('measured.frames')) === before ? true : undefined;
  });
}
