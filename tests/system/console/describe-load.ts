import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { ControlClient } from '#client/control-client.js';
import { FrontDoorClient } from '#client/front-door-client.js';
import { readExperiment } from '#experiments/file/read-experiment.js';
import { Source } from '#experiments/file/source.js';
import { waitUntil } from '../e2e/wait-until.js';
import type { ConsoleUnderTest } from './describe-console.js';
import { expectReadableEverywhere } from './describe-screens.js';
import type { WatchedPage } from './watched-page.js';

/** The Load screen at stage 10. The console has no launcher, as in a cluster. Each test continues the test before it. */
export function describeLoad(underTest: () => ConsoleUnderTest): void {
  let watched: WatchedPage;
  let control: ControlClient;
  const press = (name: string) => watched.page.getByRole('button', { name, exact: true }).last().click();
  const row = (text: RegExp, state = ':not([data-note=measuring])') =>
    watched.page.locator(`.periods tr${state}`).filter({ hasText: text }).first();
  const saveVariants = async () => {
    const [download] = await Promise.all([
      watched.page.waitForEvent('download'),
      press('Save as experiment'),
    ]);
    return readExperiment(new Source('saved', readFileSync(await download.path(), 'utf8'))).variants;
  };
  /** On a busy machine, a round can prove nothing. The screen then names the strategy that needs more rounds. */
  const followAdviceUntilWinner = async () => {
    let [chosen, screen] = ['least-conn', ''];
    const follow = async () => {
      screen = (await watched.page.locator('.advice, .ranking').allInnerTexts()).join('\n');
      if (screen.includes(' wins: ')) return screen;
      // The screen names no strategy while the figures tie, which only a disturbed round of least-conn causes.
      const wanted =
        /Measure ([\w-]+)/.exec(screen)?.[1] ?? (screen.includes('No winner') ? 'least-conn' : chosen);
      if (wanted !== chosen) await press(wanted);
      chosen = wanted;
      return undefined;
    };
    return waitUntil('a winner', 240_000, follow, () => screen);
  };
  beforeAll(async () => {
    const { shop, console, openPage } = underTest();
    control = new ControlClient(new FrontDoorClient(shop.url), shop.adminToken);
    watched = await openPage(await console.operatorUrl(), { reducedMotion: 'reduce' });
    await watched.page.getByRole('link', { name: 'Load', exact: true }).click();
  });
  afterAll(async () => {
    await watched.close();
    await control.balancing.change({ grpc: 'round-robin' });
  });

  it("takes no visitor of the console for the user's tool", async () => {
    const visitor = await underTest().openPage('/topology');
    try {
      for (let reads = 0; reads < 4; reads += 1) await visitor.page.waitForResponse('**/api/shop/products');
      expect(await watched.page.getByLabel('Load', { exact: true }).inputValue()).toBe('hot-sku');
      expect(await watched.page.locator('.periods tbody tr').count()).toBe(0);
    } finally {
      await visitor.close();
    }
  });

  it('finds the strategy that avoids a slow instance', async () => {
    await press('Slow');
    await press('Start load');
    await row(/round-robin.*slow 200 ms: inventory-2/).waitFor();
    await watched.page.locator('[data-instance=inventory-2] .queue-dots i').nth(4).waitFor();
    await press('least-conn');
    const screen = await followAdviceUntilWinner();
    expect(screen).toContain('least-conn wins: it sees the queue');
    expect(screen).toMatch(/least-conn\s+★ best/);
  }, 300_000);

  it('saves an experiment with a variant for each period', async () => {
    const strategyOf = ({ adjustments }) => adjustments[0].change.frontDoor;
    const variants = await saveVariants();
    expect(variants.toSorted((one, other) => strategyOf(one).localeCompare(strategyOf(other)))).toMatchObject(
      ['least-conn', 'round-robin'].map((frontDoor) => ({
        load: { rate: 100 },
        adjustments: [{ change: { frontDoor } }],
        steps: [{ action: { verb: 'slow', targets: ['inventory-2'], byMs: 200 } }],
      })),
    );
  });

  it('continues a tour after a reload and a look at Topology, until another strategy is chosen', async () => {
    const { page } = watched;
    const tryAll = page.getByRole('button', { name: 'Try all six', disabled: false });
    await tryAll.click();
    await page.locator('.advice progress').waitFor();
    await page.reload();
    await page.getByRole('link', { name: 'Topology', exact: true }).click();
    await page.locator('[data-node=inventory-2]').waitFor();
    await page.getByRole('link', { name: 'Load', exact: true }).click();
    // On a busy machine, the warm-up rightly ends the tour.
    await page.getByText(/[2-6] of 6|even without a fault/).waitFor({ timeout: 60_000 });
    await press('least-conn');
    await tryAll.waitFor();
    await page.locator('[data-instance=inventory-2] [aria-pressed=true]', { hasText: 'Slow' }).waitFor();
    expect((await control.balancing.read()).frontDoor).toBe('least-conn');
  }, 120_000);

  it("saves nothing from before the tour's warm-up", async () => {
    expect((await saveVariants())[0]?.steps).toEqual([]);
  });

  it("marks a change from elsewhere, and shows another tool's load with the servers' figures", async () => {
    await control.balancing.change({ grpc: 'ewma' });
    await watched.page.locator('.change-marks').getByText('gRPC ewma').waitFor();
    await watched.page.getByLabel('Load', { exact: true }).selectOption('foreign');
    const shop = new FrontDoorClient(underTest().shop.url);
    const load = setInterval(() => void shop.call({ method: 'GET', path: '/api/products/MUG-BLU-1' }), 50);
    await row(/my own tool.*\d ms/, '')
      .waitFor()
      .finally(() => clearInterval(load));
    expect(await watched.page.locator('.track-head').first().innerText()).toContain('in the servers');
  });

  it('scrolls no row under the heads of the columns', async () => {
    await watched.page.setViewportSize({ width: 1280, height: 500 });
    await watched.page.locator('.periods tbody tr').last().scrollIntoViewIfNeeded();
    const { overlaps } = await watched.look();
    await watched.page.setViewportSize({ width: 1280, height: 720 });
    expect(overlaps).toEqual([]);
  });

  it('fits 1280 × 720 in both languages', async () => {
    expect(await watched.look()).toMatchObject({ hiddenWidth: 0, hiddenHeight: 0, overlaps: [] });
    await press('中文');
    await expectReadableEverywhere(watched, 'zh');
    expect((await watched.look()).hiddenHeight).toBe(0);
  });

  it('takes back its own changes when the tab closes', async () => {
    await watched.page.close();
    await waitUntil('the restored shop', 30_000, async () => {
      const isHealthy = (await control.processes.list()).every(({ pulse }) => pulse && !pulse.disturbances);
      return (isHealthy && (await control.balancing.read()).frontDoor === 'round-robin') || undefined;
    });
    expect((await control.balancing.read()).grpc).toBe('ewma');
  });
}
