import { expect, it } from '@jest/globals';
import { ended, isKnown, type ShopCounter } from './shop-counter.js';

/** A sample of on-demand/console-cards.test.ts. It leaves an invariant broken. */
export function describeHalfDoneOrder(counter: () => ShopCounter): void {
  it('shows the stock that none has taken, and the debit that a stopped account makes later', async () => {
    await counter().open('protocol=none');
    const card = counter().page.locator('.card.failure');
    await counter().whileStopped('account', async () => {
      await counter().buy();
      expect((await counter().expectTruth(ended)).states.slice(0, 2)).toEqual(['moved', 'unknown']);
      expect(await card.innerText()).toMatch(/Stock: taken\s+Money: unknown/);
    });
    expect((await counter().expectTruth(ended, isKnown)).states.slice(0, 2)).toEqual(['moved', 'moved']);
  });
}
