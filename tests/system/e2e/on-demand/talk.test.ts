import { afterAll, afterEach, beforeAll, describe, expect, it } from '@jest/globals';
import type { Browser } from 'playwright-core';
import { ControlClient } from '#client/control-client.js';
import { FrontDoorClient } from '#client/front-door-client.js';
import { startBrowser } from '../../console/browser.js';
import { GivenTalk } from '../../console/given-talk.js';
import { ordersOfVisitor } from '../../console/orders-of-visitor.js';
import { WatchedPage } from '../../console/watched-page.js';
import { consoleAddress } from '../console-session.js';
import { useShop } from '../shop.js';
import { waitUntil } from '../wait-until.js';

const trafficDeadlineMs = 60_000;

const shop = useShop(10, { hasConsole: true });
let browser: Browser;
let talk: GivenTalk;
beforeAll(async () => {
  browser = await startBrowser();
});
afterAll(() => browser.close());

const textOf = (selector: string) => talk.screen.locator(selector).first().innerText();
const shown = (selector: string) => talk.screen.locator(selector).first().waitFor({ state: 'attached' });
const numberIn = async (selector: string) => Number((await textOf(selector)).replaceAll(/\D/g, ''));
const orders = () => ordersOfVisitor(talk.screen, shop());
const tally = () => talk.screen.locator('[data-count]').allInnerTexts();
const cards = () =>
  talk.screen
    .locator('.card .status')
    .allInnerTexts()
    .then((all) => all.map((text) => text.slice(-3)));

const words = {
  en: {
    soldOut: 'sold out',
    crash:
      /The decision is on disk: commit\. (\S+) crashes before it sends the decision\. Three branches keep their locks/,
    takeover: /(\S+) takes over in term .* The log has the decision: commit/,
    committed: 'committed',
    run: 'Run',
    hold: /^All \d+ invariants hold/,
  },
  zh: {
    soldOut: '已售罄',
    crash: /决定已写入磁盘：提交。(\S+) 在发送决定之前崩溃。3 个分支仍持有锁/,
    takeover: /(\S+) 接管，任期为 .*日志中有决定：提交/,
    committed: '已提交',
    run: '运行',
    hold: /^全部 \d+ 条不变量成立/,
  },
};

// The second talk finds the shop as the first one has left it.
describe.each(['en', 'zh'] as const)(
  'the built-in talk in %s, given with a remote control alone',
  (language) => {
    beforeAll(async () => {
      talk = await GivenTalk.begin(browser, (await consoleAddress(shop())).href, language);
    });
    afterEach(expectFlawlessStep);
    afterAll(() => talk.close());

    describeThreeOutcomes(language);
    it('shows the orders that a crash leaves half done, without and with a coordinator', async () => {
      await talk.next();
      expect(await numberIn('[data-step=crash-in-order] .value')).toBeGreaterThan(0);
      expect(await talk.screen.locator('[data-step=crash-in-order] .value').last().innerText()).toBe('0');
    });
    describeKill();
    describeCrash(language);
    describeEnd(language);
  },
);

async function expectFlawlessStep() {
  expect(await talk.flawsOfStep()).toEqual([]);
}

function describeThreeOutcomes(language: keyof typeof words) {
  it('confirms an order of two mugs', async () => {
    await talk.pressRemotely();
    await shown('[data-outcome=success]');
    expect(await textOf('[data-outcome=success]')).toMatch(/2 × (Blue Mug|蓝色马克杯)[,，]/);
    expect(await orders()).toEqual({ CONFIRMED: 1, REJECTED: 0 });
  });

  it('rejects an order with a product that is visibly sold out', async () => {
    await talk.next();
    expect(await talk.screen.locator('.product.chosen').getByText(words[language].soldOut).isVisible()).toBe(
      true,
    );
    await talk.pressRemotely();
    await shown('[data-outcome=failure]');
    expect(await orders()).toEqual({ CONFIRMED: 1, REJECTED: 1 });
  });

  it('shows a timeout until the speaker retries, keeps it, and charges once', async () => {
    await talk.next();
    // On a busy machine, earlier orders may have timed out too.
    const timeouts = String((await numberIn('[data-count=timeout]')) + 1);
    const shelf = await talk.screen.locator('.shelf').boundingBox();
    await talk.pressRemotely();
    await shown('[data-outcome=timeout] button');
    expect(await tally()).toEqual(['1', '1', timeouts]);
    expect(await talk.screen.locator('.shelf').boundingBox()).toEqual(shelf);
    await talk.pressRemotely();
    await shown('[data-count=success]:text-is("2")');
    expect(await cards()).toEqual(['201', '409', expect.any(String)]);
    expect(await tally()).toEqual(['2', '1', timeouts]);
    expect(await orders()).toEqual({ CONFIRMED: 2, REJECTED: 1 });
  });
}

function describeKill() {
  const served = async (name: string) => {
    await shown(`[data-calls="nginx ${name}"]`);
    return Number(await talk.screen.locator(`[data-calls="nginx ${name}"] td`).nth(2).textContent());
  };
  const waitForRequests = async (name: string, more: number) => {
    const wanted = (await served(name)) + more;
    await waitUntil(
      `requests at ${name}`,
      trafficDeadlineMs,
      async () => (await served(name)) >= wanted || undefined,
    );
  };

  it('has traffic, which goes to inventory-2 while inventory-1 stays down', async () => {
    await talk.next();
    await waitForRequests('inventory-1', 3);
    await talk.pressRemotely();
    await shown('[data-node=inventory-1][data-state=down]');
    const before = await served('inventory-1');
    // More time than the launcher needs for a restart.
    await waitForRequests('inventory-2', 50);
    expect(await served('inventory-1')).toBe(before);
    expect(await talk.screen.locator('[data-node=inventory-1]').getAttribute('data-state')).toBe('down');
  });
}

function describeCrash(language: keyof typeof words) {
  it('confirms an order whose coordinator crashes', async () => {
    await talk.next();
    await talk.pressRemotely();
    await talk.screen.locator('[data-count=success]').getByText('3').waitFor();
    expect(await orders()).toEqual({ CONFIRMED: 3, REJECTED: 1 });
  });

  it('lists faults with long names without covering the tally', async () => {
    const { faults } = new ControlClient(new FrontDoorClient(shop().url), shop().adminToken);
    try {
      for (const point of ['coordinator.decision.after-log', 'coordinator.execute.after-receive'])
        await faults.add({ point, action: 'crash', ttlMs: trafficDeadlineMs, correlationId: 'no-order' });
      await talk.screen.locator('.fault-bar li').getByText('execute.after-receive').waitFor();
      await expectFlawlessStep();
    } finally {
      await faults.clearAll();
    }
    await talk.screen.locator('.fault-bar').waitFor({ state: 'detached' });
  });

  it('shows its locks', async () => {
    const { committed } = words[language];
    await talk.next();
    await shown('.theatre .verdict:not(.live)');
    expect(await talk.screen.locator('.band').count()).toBe(3);
    expect(await textOf('.order-figures b')).toContain(committed);
    await shown('.told .position');
  });
}

function describeEnd(language: keyof typeof words) {
  // One test for two slides: the scrolled diagram lies behind its heads, which the check after a test would count as an overlap.
  it('shows the standby that finishes the order, then the lab that rejects or loses orders', async () => {
    const { crash, takeover, run } = words[language];
    const told = await talk.visitEvents();
    const names = [crash, takeover].map((sentence) => sentence.exec(told.join('\n'))?.[1]);
    expect(new Set(names)).toEqual(new Set(['coordinator-1', 'coordinator-2']));

    await talk.next();
    expect(await talk.flawsOfStep()).toEqual([`not pressed: ${run}`]);
    await talk.pressRemotely();
    await shown('.steps .current');
    await shown('.verdicts p');
    await shown('.set-up .primary:enabled');
    expect(await numberIn('.act:nth-child(1) .counts .failure b')).toBeGreaterThan(0);
    expect(await numberIn('.act:nth-child(1) .counts .lost b')).toBe(0);
    expect(await numberIn('.act:nth-child(2) .counts .lost b')).toBeGreaterThan(0);
  });

  it('ends with all invariants, and without a failure that the speaker has not announced', async () => {
    await talk.next();
    await talk.pressRemotely();
    await shown('.summary button:enabled');
    expect(await textOf('.summary .verdict')).toMatch(words[language].hold);
    expect((await tally()).slice(0, 2)).toEqual(['3', '1']);
    expect(await talk.hasEnded()).toBe(true);
  });
}

it('crashes the coordinator also under the protocols that log no decision, and names their steps', async () => {
  const watched = await WatchedPage.open(browser, (await consoleAddress(shop())).href);
  const { page } = watched;
  page.setDefaultTimeout(trafficDeadlineMs);
  try {
    await page.getByLabel('Next order').selectOption('coordinator-crash');
    await page.getByLabel('Commit protocol').selectOption('saga');
    await page.getByRole('button', { name: 'Buy for' }).click();
    await page.locator('.card.success a').click();
    // The diagram is live until the crashed coordinator is back.
    await page.locator('.verdict:not(.live)').waitFor();
    await page.getByRole('button', { name: '3PC' }).click();
    await page.locator('.beside .verdict:not(.live)').waitFor();
    expect(await page.locator('.order-figures .fault').allInnerTexts()).toEqual([
      'no decision to log: crash after the third step',
      'crash after pre-commit, its decision',
    ]);
  } finally {
    await watched.close();
  }
});
