import { expect, it } from '@jest/globals';
import type { Route } from 'playwright-core';
import type { ConsoleUnderTest } from './describe-console.js';

/** The served page loads the speaker's notes together with the slides, so both windows of a talk have their code. */
export function describeRemoteControl(console: () => ConsoleUnderTest): void {
  it('turns the page of a talk from a slide on the projector', async () => {
    const speaker = await console().openPage('/talk?talk=growth&step=14&lang=en');
    try {
      const projector = await speaker.openedWindow(() => speaker.page.locator('.talk > p button').click());
      await projector.page.locator('.matrix').waitFor();
      await projector.page.keyboard.press('PageUp');
      await projector.page.locator('[data-step=large-machine]').first().waitFor();
      expect(await speaker.page.locator('.now').innerText()).toContain('step 13 of 15');
    } finally {
      await speaker.close();
    }
  });

  it('shows the change, the gain and the price of a step before it turns the page, from either window', async () => {
    const speaker = await console().openPage('/talk?talk=growth&step=6&lang=en', { reducedMotion: 'reduce' });
    try {
      await speaker.page.clock.install();
      const { page } = await speaker.openedWindow(() => speaker.page.locator('.talk > p button').click());
      await page.locator('.grow .story .pain').waitFor();
      // The recording must not end by itself.
      await page.clock.pauseAt(Date.now() + 600_000);
      await page.keyboard.press('PageDown');
      await page.locator('.grow[data-state=running] .scene.recorded').waitFor();
      await speaker.page.keyboard.press('PageDown');
      await page.locator('.grow[data-state=done] .price').waitFor();
      expect(await page.locator('figure:not(.before) .callout').allTextContents()).toEqual([
        '0 % fail',
        'down',
      ]);
      expect(await speaker.page.locator('.now').innerText()).toContain('step 6 of 15');
      await page.keyboard.press('PageDown');
      await speaker.page.getByText('step 7 of 15').waitFor();
    } finally {
      await speaker.close();
    }
  });

  describeOwnTalk(console);

  it('offers a visitor the recordings of Grow and Load first', async () => {
    const watched = await console().openPage('/grow/2?lang=en');
    const { page } = watched;
    try {
      await page.locator('.primary', { hasText: 'Play the recording' }).click();
      await page.getByRole('link', { name: 'On to stage 3' }).waitFor();
      await page.getByRole('link', { name: 'Load', exact: true }).click();
      await page.locator('.live-load .primary', { hasText: 'Play the recording' }).click();
      await page.getByRole('button', { name: 'Skip to the result' }).click();
      await page.getByText('least-conn and random-two win').waitFor();
      expect(await page.locator('.recording-mark').innerText()).toContain('Recording of');
      expect(watched.problems).toEqual([]);
    } finally {
      await watched.close();
    }
  });
}

function describeOwnTalk(console: () => ConsoleUnderTest): void {
  it("keeps one's own talk and its projector through all keys of a remote control, and through reloads", async () => {
    const speaker = await console().openPage('/talk?lang=en');
    const notes = speaker.page;
    try {
      const buffer = Buffer.from('# Mine\n/grow/title\nFirst\n/stages/all\nSecond\n/grow/end\nThird');
      await notes.locator('.own-talk input').setInputFiles({ name: 'a.txt', mimeType: 'text/plain', buffer });
      await notes.getByText('step 1 of 3').waitFor();
      const { page } = await speaker.openedWindow(() => notes.keyboard.press('F5'));
      await notes.getByText('The projector shows /grow/title').waitFor();
      for (const window of [page, notes]) {
        await window.keyboard.press('.');
        await page.locator('.black').waitFor();
        await window.keyboard.press('Escape');
        await page.locator('.black').waitFor({ state: 'detached' });
      }
      await page.keyboard.press('PageDown');
      await notes.waitForURL(/step=2/);
      await page.locator('.matrix').waitFor();
      await Promise.all([notes.reload(), page.reload()]);
      await notes.getByText('step 2 of 3').waitFor();
      await notes.keyboard.press('PageDown');
      await page.locator('html[data-present] .finale').waitFor();
      expect(await notes.locator('.notes').innerText()).toBe('Third');
    } finally {
      await speaker.close();
    }
  });

  it.each(['speaker', 'projector'])(
    'stays at a step whose projector reloads, if the %s gets the key',
    async (name) => {
      const speaker = await console().openPage('/talk?talk=growth&step=6&lang=en', {
        reducedMotion: 'reduce',
      });
      try {
        const { page } = await speaker.openedWindow(() => speaker.page.locator('.talk > p button').click());
        await page.locator('.grow .story .pain').waitFor();
        const address = new URL(page.url()).pathname;
        // The test decides how long the page, or only its slide, loads.
        const held = name === 'speaker' ? /assets\/page-.*\.js/ : /grow-screen-.*\.js/;
        const loading = new Promise<Route>((resolve) => void page.route(held, resolve, { times: 1 }));
        const reloaded = page.reload({ waitUntil: 'commit' });
        const route = await loading;
        await reloaded;
        if (name === 'speaker')
          await speaker.page.getByText('The projector shows').waitFor({ state: 'detached' });
        await (name === 'speaker' ? speaker.page : page).keyboard.press('PageDown');
        await route.continue();
        await page.locator('.grow .scene.recorded').waitFor();
        expect(new URL(page.url()).pathname).toBe(address);
        expect(await speaker.page.locator('.now').innerText()).toContain('step 6 of 15');
      } finally {
        await speaker.close();
      }
    },
  );

  it('turns one page for two presses that come before the next slide', async () => {
    const speaker = await console().openPage('/talk?talk=growth&step=3&lang=en');
    try {
      const { page } = await speaker.openedWindow(() => speaker.page.locator('.talk > p button').click());
      await page.locator('.grow[data-state=done]').waitFor();
      await page.evaluate(() => {
        for (const _ of [1, 2]) dispatchEvent(new KeyboardEvent('keydown', { key: 'PageDown' }));
      });
      await page.waitForURL(/grow\/2/);
      await page.keyboard.press('PageUp');
      await page.waitForURL(/grow\/1/);
      expect(await speaker.page.locator('.now').innerText()).toContain('step 3 of 15');
    } finally {
      await speaker.close();
    }
  });

  it('keeps a slide with a button on the projector while the slide loads', async () => {
    const speaker = await console().openPage('/talk?lang=en');
    const notes = speaker.page;
    try {
      const buffer = Buffer.from('# Mine\n/grow/title\nFirst\n/?press=check\nSecond\n/grow/end\nThird');
      await notes.locator('.own-talk input').setInputFiles({ name: 'a.txt', mimeType: 'text/plain', buffer });
      await notes.getByText('step 1 of 3').waitFor();
      const { page } = await speaker.openedWindow(() => notes.keyboard.press('F5'));
      await page.locator('.grow-title').waitFor();
      // The test decides how long the slide loads.
      await page.clock.install();
      await page.clock.pauseAt(Date.now() + 60_000);
      const loading = new Promise<Route>((resolve) => void page.route(/shop-screen-.*\.js/, resolve));
      await page.keyboard.press('PageDown');
      await page.waitForURL(/press=check/);
      await page.clock.runFor(10_000);
      await page.keyboard.press('PageDown');
      await page.clock.resume();
      await (await loading).continue();
      await page.locator('.summary').waitFor();
      expect(await notes.locator('.notes').innerText()).toBe('Second');
    } finally {
      await speaker.close();
    }
  });
}
