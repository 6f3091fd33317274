import { expect, it } from '@jest/globals';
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
}
