import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { maxAgeMs } from '#contract/console/availability-results.js';
import { withCleanup } from '#shop-access/cleanup.js';
import { startBrowser } from '../tests/system/console/browser.js';

/** Adds the current picture to the animation, for this many seconds. */
type Show = (seconds: number) => Promise<void>;

/** By then, the standby coordinator has completed the order. */
const takeoverMs = 3_000;

/** One palette for all pictures, without dithering, keeps the text sharp and the file small. */
const toGif = 'split[a][b];[a]palettegen=max_colors=128[p];[b][p]paletteuse=dither=none';

/**
 * Writes a GIF of an order whose coordinator crashes. It needs ffmpeg.
 *
 * @param operatorAddress of the console of a shop at stage 10, with an operator's code
 */
export function recordAnimation(operatorAddress: string, file: string): Promise<void> {
  return withCleanup(async (cleanup) => {
    const folder = mkdtempSync(join(tmpdir(), 'tristate-animation-'));
    cleanup.defer(() => rmSync(folder, { recursive: true, force: true }));
    const browser = await startBrowser();
    cleanup.defer(() => browser.close());
    const page = await browser.newPage({ viewport: { width: 1280, height: 720 }, reducedMotion: 'reduce' });
    const lines: string[] = [];
    await surviveCrash(page, operatorAddress, async (seconds) => {
      const name = `${lines.length}.png`;
      await page.screenshot({ path: join(folder, name) });
      lines.push(`file ${name}\nduration ${seconds}`);
    });
    writeFileSync(join(folder, 'frames.txt'), `${lines.join('\n')}\n`);
    const input = ['-f', 'concat', '-i', join(folder, 'frames.txt')];
    execFileSync('ffmpeg', [
      '-v',
      'error',
      '-y',
      ...input,
      '-vf',
      toGif,
      '-fps_mode',
      'vfr',
      '-final_delay',
      '400',
      file,
    ]);
  });
}

async function surviveCrash(page: Page, operatorAddress: string, show: Show): Promise<void> {
  const address = new URL(operatorAddress);
  address.search = 'lang=en&basket=MUG-BLU-1*2&fault=coordinator-crash&retry=manual';
  await page.goto(address.href);
  const buy = page.getByRole('button', { name: 'Buy for', disabled: false });
  await page.getByLabel('Next order').and(page.locator(':enabled')).waitFor();
  await buy.focus();
  // The first reads of a new shop are slow, and the console reports them for this long.
  await page.waitForTimeout(maxAgeMs + takeoverMs);
  await show(2.5);
  await buy.click();
  await show(1.5);
  const confirmed = page.locator('[data-outcome=success]').filter({ has: page.locator('.order-effects li') });
  const retry = page.getByRole('button', { name: 'Retry with the same key', disabled: false });
  await confirmed.or(retry).waitFor();
  // The standby coordinator may take over before the order's deadline, and then no retry is needed.
  if (await retry.isVisible()) {
    await show(2.5);
    await page.waitForTimeout(takeoverMs);
    await retry.click();
    await confirmed.waitFor();
  }
  await show(2.5);
  await confirmed.getByRole('link', { name: 'Messages' }).click();
  await page.getByText('invariants hold').waitFor();
  const press = async (key: string): Promise<void> => {
    const before = page.url();
    await page.keyboard.press(key);
    await page.waitForURL(({ href }) => href !== before);
  };
  await press('Home');
  // After the last step, the screen shows the whole order.
  while (new URL(page.url()).searchParams.has('step')) {
    await show(0.45);
    await press('ArrowRight');
  }
  await show(4);
}
