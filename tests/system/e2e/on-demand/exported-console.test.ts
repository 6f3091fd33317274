import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, afterEach, beforeAll, describe, expect, it } from '@jest/globals';
import type { Browser } from 'playwright-core';
import { startBrowser } from '../../console/browser.js';
import { expectReadableEverywhere } from '../../console/describe-screens.js';
import { WatchedPage } from '../../console/watched-page.js';
import { cliPath } from '../shop.js';
import { newTempFolder } from '../../../support/run/temp-folder.js';

const folder = newTempFolder();
const file = join(folder, 'a new folder', 'console.html');
const url = pathToFileURL(file).href;
let browser: Browser;

beforeAll(async () => {
  execFileSync(process.execPath, [cliPath, 'console', '--export', file], { cwd: folder });
  browser = await startBrowser();
});
afterAll(async () => {
  await browser.close();
});

it('is one file of at most 3 MB', () => {
  expect(statSync(file).size).toBeLessThan(3e6);
});

it('refuses a folder as its file', () => {
  const { status, stderr } = spawnSync(process.execPath, [cliPath, 'console', '--export', folder]);
  expect([status, String(stderr)]).toEqual([1, expect.stringContaining('it is a folder')]);
});

it('advises the command that the page names, as the console of an installed package does', async () => {
  const installed = join(folder, 'installed.html');
  const meta = '<meta name="command" content="node%20own.mjs" />';
  writeFileSync(installed, readFileSync(file, 'utf8').replace('<title>', `${meta}<title>`));
  const watched = await WatchedPage.open(browser, `${pathToFileURL(installed).href}#/stages/8`);
  try {
    expect(await watched.page.locator('button.command code').allTextContents()).toEqual([
      'node own.mjs up --stage 8',
      'node own.mjs run stage-08-database-locked',
      'npm run bench -- step shared-cluster',
      'npm run bench -- step own-clusters',
    ]);
    expect(watched.problems).toEqual([]);
  } finally {
    await watched.close();
  }
});

describe('a link to a screen of the exported console', () => {
  let watched: WatchedPage;
  const requests: string[] = [];
  beforeAll(async () => {
    watched = await WatchedPage.open(browser, 'about:blank', { offline: true });
    watched.page.on('request', (request) => requests.push(request.url()));
  });
  afterEach(() => expectNoRequestOrError());
  afterAll(() => watched.close());

  function expectNoRequestOrError() {
    expect(requests.filter((one) => !one.startsWith(url) && !/^(data|blob):/.test(one))).toEqual([]);
    expect(watched.problems.splice(0)).toEqual([]);
  }

  it.each([
    ['/', '.product', 'Recorded'],
    ['/topology', '[data-node=inventory-1]', 'Recorded'],
    ['/experiments', '.product', 'Not in this file'],
    ['/load', '.change-marks li', 'Recorded'],
    ['/orders', '.space-time', 'Recorded'],
    ['/orders?recording=response-is-lost', '.space-time', 'Recorded'],
    ['/orders/all', '.recorded-orders', 'Recorded'],
    ['/stages/all?cell=searches-6', '.cell-run .requests', 'Recorded'],
    ['/stages/all?rows=capacity&cell=sale-8', '.matrix', 'Recorded'],
    ['/stages/all?rows=rush&cell=rush-7&compare=unknown', '.matrix', 'Recorded'],
    ['/stages/all?compare=cache', '.before-after h1', 'Recorded'],
    ['/grow/title', '.grow-title .architecture', 'Recorded'],
    ['/stages/8', '.architecture', 'Recorded'],
    ['/grow/8', '.first-order[data-state=confirmed]', 'Recorded'],
    ['/labs', '.lab-list li', 'Simulated or recorded'],
    ['/labs/commit', '.group-simulation', 'Simulated'],
    ['/labs/paxos?scenario=duel', '.group-simulation', 'Simulated'],
    ['/labs/heartbeat', '.sliders', 'Simulated'],
    ['/labs/raft?scenario=leader-dies&lang=zh', '.group-simulation', '模拟'],
  ])('opens %s, names its source, and offers nothing that cannot act', async (address, part, source) => {
    const { page } = watched;
    await page.goto(`${url}#${address}`);
    await page.locator(part).first().waitFor();
    expect(await page.locator('.source-note b').innerText()).toBe(source);
    expect(await page.locator('button:disabled:visible').allInnerTexts()).toEqual([]);
    const links = await page.locator('a').evaluateAll((all) => all.map((one) => one.getAttribute('href')));
    expect(links.filter((link) => !/^#\/(?!experiments)/.test(link ?? ''))).toEqual([]);
  });

  it.each(['en', 'zh'] as const)(
    'shows the three outcomes side by side after three clicks, in %s',
    async (language) => {
      const { page } = watched;
      await page.setViewportSize({ width: 1280, height: 720 });
      await page.goto(`${url}#/?lang=${language}`);
      await page.reload();
      for (const outcome of ['success', 'failure', 'timeout']) {
        await page.locator(`.card.${outcome} button`).click();
        await page.locator(`[data-outcome=${outcome}] a`).waitFor();
      }
      expect(await page.locator('.card .status').allInnerTexts()).toEqual([
        'HTTP 201',
        'HTTP 409',
        'HTTP 202',
      ]);
      await page.locator('.card.timeout button').click();
      await page.locator('[data-count=success]:text-is("2")').waitFor();
      expect(await watched.look()).toMatchObject({ hiddenHeight: 0 });
      await expectReadableEverywhere(watched, language);
    },
  );

  it.each(['/orders?recording=response-is-lost', '/orders/latest?fault=lost-response'])(
    'draws the customer of a timeout, and both truths, at %s',
    async (address) => {
      const { page } = watched;
      await page.goto('about:blank');
      await page.goto(`${url}#${address}`);
      await page.getByText('retry with the same key').waitFor();
      expect(await page.locator('.truths').innerText()).toMatch(/could not tell.*had already completed/s);
    },
  );

  it('replays the comparison of the strategies', async () => {
    const { page } = watched;
    await page.goto(`${url}#/load`);
    await page.getByRole('button', { name: 'Skip to the result' }).click();
    await page.getByText('least-conn and random-two win').waitFor();
    expect(await watched.look()).toMatchObject({ hiddenHeight: 0, overlaps: [] });
  });

  it.each(['raft', 'paxos', 'commit'])(
    'opens the simulator %s with its controls in view, and plays it by key',
    async (lab) => {
      const { page } = watched;
      await page.setViewportSize({ width: 1280, height: 720 });
      await page.goto(`${url}#/labs/${lab}`);
      await page.reload();
      const { y, height } = (await page.getByRole('button', { name: 'Play' }).boundingBox())!;
      expect(y + height).toBeLessThan(720);
      await page.keyboard.press('Space');
      await page.locator('.sentence small:text-matches("^[1-9]")').waitFor();
      await page.keyboard.press('Space');
      await page.getByRole('button', { name: 'Play' }).waitFor();
      expect(await page.evaluate('scrollY')).toBe(0);
      const paused = await page.locator('.sentence').innerText();
      await page.keyboard.press('ArrowRight');
      await page.locator('.sentence', { hasNotText: paused.split('\n').at(-1) }).waitFor();
    },
  );

  it.each([
    ['raft', 'en'],
    ['raft', 'zh'],
    ['paxos', 'en'],
    ['commit', 'zh'],
  ] as const)('shows the simulator %s readably in every size, in %s', async (lab, language) => {
    await watched.page.goto(`${url}#/labs/${lab}?lang=${language}`);
    await watched.page.reload();
    await watched.page.locator('.ring').waitFor();
    await expectReadableEverywhere(watched, language);
  });

  it.each([
    ['raft', 'lang=en'],
    ['paxos', 'lang=en&present'],
    ['commit', 'lang=zh'],
  ])('lets no message cover anything, in any step of any scenario of %s (%s)', async (lab, query) => {
    const { page } = watched;
    await page.setViewportSize({ width: 1280, height: 720 });
    await page.goto(`${url}#/labs/${lab}`);
    await page.reload();
    await page.locator('.ring').waitFor();
    const options = page.locator('.lab select').first().locator('option');
    const scenarios = await options.evaluateAll((all) => all.map((one) => one.value));
    expect(scenarios.length).toBeGreaterThan(3);
    const covered = [];
    for (const scenario of scenarios) {
      for (
        let act = 0;
        act === 0 || act < (await page.locator('.group-controls [aria-pressed]').count());
        act++
      ) {
        await page.goto(`${url}#/labs/${lab}?scenario=${scenario}&act=${act}&${query}`);
        await page.locator('.sentence small:text-matches("^0")').waitFor();
        await watched.look();
        const found = await page.evaluate<string[]>('findCoveringMessages()');
        covered.push(...found.map((text) => `${scenario}, act ${act}, step ${text}`));
      }
    }
    expect(covered).toEqual([]);
  });

  it('leads from the Shop to the first stage of the growth, and on to the next stage', async () => {
    const { page } = watched;
    await page.goto(`${url}#/`);
    await page.getByRole('link', { name: 'From a monolith to microservices' }).click();
    await page.getByRole('link', { name: 'On to stage 2' }).click();
    expect(await page.getByRole('button', { name: 'Migrate to stage 2' }).isEnabled()).toBe(true);
  });

  it('opens a talk file for the former capacity table, with its notes as they were typed', async () => {
    const { page } = watched;
    await page.goto(`${url}#/talk`);
    const buffer = Buffer.from('# Mine\n/stages/all?rows=capacity\nIt sells {sale 8}.');
    await page.locator('[type=file]').setInputFiles({ name: 'talk.txt', mimeType: 'text/plain', buffer });
    await page.getByRole('heading', { name: 'Mine' }).waitFor();
    expect(await page.locator('.notes').innerText()).toBe('It sells {sale 8}.');
  });

  it.each(['learners&at=80', 'log&at=250'])(
    'shows the panel of the Paxos scenario %s without scrolling',
    async (scenario) => {
      const { page } = watched;
      await page.setViewportSize({ width: 1280, height: 720 });
      await page.goto(`${url}#/labs/paxos?scenario=${scenario}`);
      await page.reload();
      const { y, height } = (await page.locator('.group-panel').boundingBox())!;
      expect(y + height).toBeLessThanOrEqual(720);
    },
  );

  it('keeps the choice of a simulator through a reload, and goes back', async () => {
    const { page } = watched;
    await page.goto(`${url}#/labs`);
    await page.getByRole('link', { name: 'Raft' }).click();
    await page.getByLabel('Scenario').selectOption('split-vote');
    await page.waitForURL(/#\/labs\/raft\?scenario=split-vote/);
    await page.reload();
    expect(await page.getByLabel('Scenario').inputValue()).toBe('split-vote');
    await page.goBack();
    await page.locator('.lab-list').waitFor();
  });

  it('keeps counting orders during a recorded step of the growth', async () => {
    const { page } = watched;
    await page.goto(`${url}#/grow/10`);
    const counter = '.grow[data-state=running] [data-count=confirmed]';
    await page.getByRole('button', { name: 'Migrate to stage 10' }).click();
    const first = await page.locator(counter).innerText();
    const later = await page.locator(`${counter}:not(:text-is("${first}"))`).innerText();
    expect(Number(later)).toBeGreaterThan(Number(first));
  });

  it('opens a recorded order, and saves its diagram', async () => {
    const { page } = watched;
    await page.goto(`${url}#/orders/all`);
    await page.locator('.recorded-orders a').first().click();
    const [download] = await Promise.all([
      page.waitForEvent('download'),
      page.getByRole('button', { name: 'SVG' }).click(),
    ]);
    expect(download.suggestedFilename()).toMatch(/\.svg$/);
  });
});

it("follows the system's dark preference until the reader chooses a theme", async () => {
  const { page, close } = await WatchedPage.open(browser, url, { colorScheme: 'dark' });
  await page.locator('html[data-theme=dark]').waitFor();
  await page.emulateMedia({ colorScheme: 'light' });
  await page.locator('html[data-theme=light]').waitFor();
  await page.emulateMedia({ colorScheme: 'dark' });
  await page.getByRole('button', { name: 'Light colours' }).click();
  await page.getByRole('link', { name: 'Topology' }).click();
  await page.reload();
  await page.locator('[data-node]').first().waitFor();
  expect(await page.locator('html').getAttribute('data-theme')).toBe('light');
  await close();
});

it('explains itself in a browser without scripts', async () => {
  const page = await browser.newPage({ javaScriptEnabled: false });
  await page.goto(url);
  expect(await page.locator('main').innerText()).toContain('This file needs JavaScript');
  await page.close();
});

it.each([
  ['split-brain', 'twoPrimaries', 'primary · clock -30s'],
  ['cure', 'onePrimary', 'no lease, refuses writes'],
])('plays the recording "%s" on a projector', async (name, phase, oldPrimary) => {
  const watched = await WatchedPage.open(browser, 'about:blank');
  const { page } = watched;
  try {
    await page.clock.install();
    await page.goto(`${url}#/topology?present&recording=${name}`);
    await page.locator('[data-node]').first().waitFor();
    // Advance the page's clock in small steps, so that even on a slow machine the test cannot miss the moment at which
    // the recording shows the expected `phase`.
    await page.clock.pauseAt(Date.now() + 60_000);
    const caption = page.locator(`[data-phase=${phase}]`);
    for (let frame = 0; frame < 200 && !(await caption.isVisible()); frame += 1)
      await page.clock.fastForward(500);
    expect(await page.locator('[data-node=postgres-1] span').innerText()).toBe(oldPrimary);
    expect(await caption.isVisible()).toBe(true);
    expect(await page.evaluate('findFlawsOfTopology()')).toEqual([]);
    expect(watched.problems).toEqual([]);
  } finally {
    await watched.close();
  }
});
