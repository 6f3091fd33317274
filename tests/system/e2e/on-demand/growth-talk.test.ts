import { afterAll, afterEach, beforeAll, describe, expect, it } from '@jest/globals';
import type { Browser } from 'playwright-core';
import { startBrowser } from '../../console/browser.js';
import { GivenTalk } from '../../console/given-talk.js';
import { consoleAddress } from '../console-session.js';
import { useShop } from '../shop.js';
import { waitUntil } from '../wait-until.js';

const deadlineMs = 120_000;
const stages = [2, 3, 4, 5, 6, 7, 8, 9, 10];

const shop = useShop(1, { hasConsole: true });
let browser: Browser;
let talk: GivenTalk;
beforeAll(async () => {
  browser = await startBrowser();
});
afterAll(() => browser.close());

const shown = (selector: string) => talk.screen.locator(selector).first().waitFor({ state: 'attached' });
const textOf = (selector: string) => talk.screen.locator(selector).first().innerText();
const countOf = async (name: string) => Number((await textOf(`[data-count=${name}]`)).replaceAll(/\D/g, ''));

function giveTalk(language: string) {
  beforeAll(async () => {
    talk = await GivenTalk.begin(browser, (await consoleAddress(shop())).href, language, 'growth');
  });
  afterEach(expectFlawlessStep);
  afterAll(() => talk.close());
}

async function expectFlawlessStep() {
  expect(await talk.flawsOfStep()).toEqual([]);
}

async function begin() {
  await shown('.grow-title .architecture');
  await expectFlawlessStep();
  await talk.next();
  await talk.pressRemotely();
  await shown('[data-outcome=success]');
  await talk.next();
  await shown('.first-order[data-state=confirmed]');
}

describe('the talk about growth, given with a remote control alone', () => {
  giveTalk('en');
  let confirmed = 0;

  it('places the first order at stage 1', async () => {
    await begin();
    expect(await textOf('.first-order')).toContain('from stage 1');
  });

  it.each(stages)('grows to stage %i, keeps selling, and finds the first order', async (stage) => {
    await talk.next();
    await shown('.callout:is(.overloaded, .down)');
    expect(await talk.screen.locator('.story dt:visible').count()).toBe(1);
    await talk.pressRemotely();
    await shown('.grow[data-state=done] .scene:not(.recorded), .obstacle[role=alert]');
    expect(await talk.screen.locator('.obstacle[role=alert]').allInnerTexts()).toEqual([]);
    await talk.screen.getByText(`still there at stage ${stage}`).waitFor();
    const atSwitch = await countOf('confirmed');
    expect(atSwitch).toBeGreaterThanOrEqual(confirmed);
    await waitUntil('a further order', deadlineMs, async () => {
      confirmed = await countOf('confirmed');
      return confirmed > atSwitch || undefined;
    });
    await shown('.callout.gain');
    expect(await talk.screen.locator('.story dt:visible').count()).toBe(3);
  });

  it('ends with the monolith, the matrix, and all invariants', async () => {
    await talk.next();
    await shown('[data-step=large-machine]');
    await expectFlawlessStep();
    await talk.next();
    await shown('td.cured');
    await expectFlawlessStep();
    await talk.next();
    await talk.pressRemotely();
    await shown('.finale-verdict svg');
    expect(await textOf('.finale-verdict')).toMatch(/All \d+ invariants hold/);
    expect(await countOf('confirmed')).toBeGreaterThanOrEqual(confirmed);
    expect(await talk.hasEnded()).toBe(true);
  });
});

describe('the same talk in Chinese, in the shop that cannot grow any more', () => {
  giveTalk('zh');

  it('keeps the first order', async () => {
    await begin();
    expect(await textOf('.first-order')).toContain('在阶段 1 下单');
  });

  it.each(stages.slice(0, -1))('falls back on the recording of stage %i, and marks it', async (stage) => {
    await talk.next({ mayPlay: true });
    await talk.pressRemotely();
    await shown('.scene.recorded .phases .running');
    expect(await textOf('h1')).toContain(`${stage - 1} → ${stage}`);
    expect(await textOf('.recording-mark')).toMatch(/^录像.*无法运行/s);
    expect(await textOf('.sales .legend')).toContain('实时：阶段 10');
  });

  it('shows the result of the latest real step', async () => {
    await talk.next({ isDone: true, mayPlay: true });
    await shown('.grow[data-state=done] .scene:not(.recorded)');
    expect(await textOf('.phases p')).toContain('请求等待了');
  });
});
