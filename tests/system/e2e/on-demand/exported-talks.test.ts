import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import type { Browser } from 'playwright-core';
import { comparisonNames } from '#contract/console/comparison.js';
import { startBrowser } from '../../console/browser.js';
import { GivenTalk } from '../../console/given-talk.js';
import { WatchedPage } from '../../console/watched-page.js';
import { cliPath } from '../shop.js';
import { newTempFolder } from '../../../support/run/temp-folder.js';

const folder = newTempFolder();
const file = join(folder, 'console.html');
const url = pathToFileURL(file).href;
let browser: Browser;

beforeAll(async () => {
  execFileSync(process.execPath, [cliPath, 'console', '--export', file], { cwd: folder });
  browser = await startBrowser();
});
afterAll(async () => {
  await browser.close();
});

/** For each step of a talk: what the screen shows after each button that its notes name. */
const talks = {
  outcomes: [
    ['[data-outcome=success]'],
    ['[data-outcome=failure]'],
    ['[data-outcome=timeout] button', '[data-count=success]:text-is("2")'],
    [],
    ['[data-node=inventory-1][data-state=down]'],
    ['[data-count=success]:text-is("3")'],
    [],
    ['.steps .current'],
    ['.summary .verdict:text-matches("\\\\d")'],
  ],
  growth: [
    [],
    ['[data-outcome=success]'],
    [],
    ...Array.from({ length: 9 }, () => ['.scene.recorded']),
    [],
    [],
    ['.finale-verdict svg'],
  ],
};
const diagramStep = 6;
const labStep = 7;

it.each([
  ['outcomes', 'en'],
  ['outcomes', 'zh'],
  ['growth', 'en'],
  ['growth', 'zh'],
] as const)('gives the talk "%s" in %s with a remote control, and without a shop', async (name, language) => {
  const talk = await GivenTalk.open(browser, `${url}#/talk?talk=${name}&lang=${language}`);
  try {
    for (const [index, results] of talks[name].entries()) {
      if (index > 0) await talk.next({ mayPlay: name === 'growth' });
      for (const result of results) {
        await talk.pressRemotely();
        await talk.screen.locator(result).first().waitFor();
      }
      const flaws = [...(await talk.flawsOfStep())];
      if (name === 'outcomes' && index === diagramStep) await talk.visitEvents();
      if (name === 'outcomes' && index === labStep) {
        await talk.skipToVerdicts();
        flaws.push(...(await talk.flawsOfStep()));
      }
      expect([index, flaws]).toEqual([index, []]);
    }
    expect(await talk.hasEnded()).toBe(true);
  } finally {
    await talk.close();
  }
});

it('shows the conditions on the projector when the speaker presses C, until the next slide', async () => {
  const talk = await GivenTalk.open(browser, `${url}#/talk?talk=growth&step=13&lang=en`);
  try {
    await talk.pressKeyAsSpeaker('c');
    const panel = talk.screen.locator('.conditions-panel');
    expect(await panel.innerText()).toMatch(/share two cores.*range \d.*step large-machine/s);
    expect(await talk.flawsOfStep()).toEqual([]);
    await talk.next();
    await talk.screen.locator('.matrix').waitFor();
    expect(await panel.count()).toBe(0);
  } finally {
    await talk.close();
  }
});

it.each(['en', 'zh'])(
  'fits the result of each step of the growth on the projector, in %s',
  async (language) => {
    const watched = await WatchedPage.open(browser, 'about:blank', { reducedMotion: 'reduce' });
    const { page } = watched;
    try {
      for (let stage = 2; stage <= 10; stage += 1) {
        await page.goto(`${url}#/grow/${stage}?present&recording&lang=${language}`);
        await page.locator(`.scene.recorded`).waitFor();
        await page.locator('h1', { hasText: `→ ${stage}` }).waitFor();
        await page.keyboard.press('PageDown');
        await page.locator(`.grow[data-state=done][data-stage="${stage}"] .price`).waitFor();
        const look = { stage, ...(await watched.look()) };
        expect(look).toMatchObject({ stage, hiddenHeight: 0, overlaps: [], smallTexts: [] });
      }
    } finally {
      await watched.close();
    }
  },
);

// The same shop has another rate and latency in each run, so these figures would contradict other slides.
it.each(comparisonNames)('gives ratios, and no rate or latency, on the slide of %s', async (name) => {
  const watched = await WatchedPage.open(browser, `${url}#/stages/all?present&compare=${name}`);
  try {
    const text = await watched.page.locator('.comparison-slide').innerText();
    expect(text).toContain('1.00 ×');
    expect(text).not.toMatch(/\d(\/s| ms)/);
    expect(await watched.look()).toMatchObject({ hiddenHeight: 0, overlaps: [], smallTexts: [] });
  } finally {
    await watched.close();
  }
});

it('changes the language of an open projector with that of the speaker', async () => {
  const talk = await GivenTalk.open(browser, `${url}#/talk?lang=en`);
  try {
    await talk.changeLanguage();
    await talk.screen.getByRole('button', { name: '支付' }).waitFor();
    expect(await talk.screen.locator('html').getAttribute('lang')).toBe('zh');
  } finally {
    await talk.close();
  }
});

it('finds the projector again after a reload of the speaker', async () => {
  const talk = await GivenTalk.open(browser, `${url}#/talk?talk=growth&step=13&lang=en`);
  try {
    await talk.reloadSpeaker();
    await talk.pressKeyAsSpeaker('PageDown');
    await talk.screen.locator('.matrix').waitFor();
    expect(talk.screen.url()).toContain('present');
  } finally {
    await talk.close();
  }
});
