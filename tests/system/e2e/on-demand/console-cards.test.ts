import { describe, expect, it } from '@jest/globals';
import { protocolNames } from '#contract/choices.js';
import { orderCauses } from '#contract/console/order-causes.js';
import { describeHalfDoneOrder } from '../../console/describe-half-done-order.js';
import { ended, isKnown, useShopCounter, type ShopCounter } from '../../console/shop-counter.js';
import { useShop } from '../shop.js';

/** Without the processes that take no part in an order. */
const small = [
  'postgres.replicas=0,services.database-failover.replicas=0,store.replicas=0,services.search.replicas=0',
  'services.order.replicas=1,services.shipping.replicas=1',
];
const soldOut = 'basket=MUG-BLU-1*2,SOLD-OUT';

const expectKnownEnd = (counter: ShopCounter) => counter.expectTruth(ended, isKnown);

/** Compares the card with the databases while a service is stopped, and after it has continued or restarted. */
async function expectTruthAroundStop(
  counter: ShopCounter,
  service: string,
  end: NodeJS.Signals,
  mayStayUnknown = false,
) {
  const buy = async () => {
    await counter.buy();
    await counter.expectTruth('.card');
  };
  await counter.whileStopped(service, buy, end);
  await counter.expectTruth(ended, mayStayUnknown ? undefined : isKnown);
}

describe('the cards of stage 10, with an added service', () => {
  const shop = useShop(10, { settings: small, valueFiles: ['examples/shipping/values.yaml'] });
  const counter = useShopCounter(shop);

  describe.each(protocolNames)('%s', (protocol) => {
    it.each(['', soldOut, ...orderCauses.map((cause) => `fault=${cause}`)])('with "%s"', async (more) => {
      await counter().open(`protocol=${protocol}&${more}`);
      await counter().buy();
      await expectKnownEnd(counter());
    });

    it('with too little money', async () => {
      await counter().open(`protocol=${protocol}`);
      await counter().overspend();
      const { states } = await expectKnownEnd(counter());
      expect(states[0] === 'moved').toBe(protocol === 'none');
    });

    it.each([
      ['account', 'SIGCONT'],
      ['shipping', 'SIGKILL'],
    ] as const)('with %s stopped from outside, until %s', async (service, end) => {
      await counter().open(`protocol=${protocol}`);
      // Nobody repeats the request of `none` that a killed process has lost.
      await expectTruthAroundStop(counter(), service, end, protocol === 'none' && end === 'SIGKILL');
    });
  });

  describeHalfDoneOrder(counter);

  it('draws the pause of an order without a protocol, and the alarm beside that order only', async () => {
    const { page } = counter();
    await counter().open('protocol=saga');
    await counter().buy();
    const healthy = await expectKnownEnd(counter());
    await page.locator('.card.success').getByRole('link', { name: 'Messages' }).click();
    await page.getByText('no invariant reports this order').waitFor();
    await page.locator('.same-order').getByRole('button', { name: 'none' }).waitFor();

    await counter().open('protocol=none&fault=pause');
    await counter().buy();
    await page.locator('.card.failure').getByRole('link', { name: 'Messages' }).click();
    await page.getByRole('alert').getByText('Broken invariant').waitFor();
    await page.getByRole('button', { name: /Step \d+: pause/ }).waitFor();
    await page.goto(`${page.url()}&beside=${healthy.gid}`);
    await page.getByRole('alert').getByText('✗ No protocol · Broken invariant').waitFor();

    await counter().open('');
    await page.getByRole('button', { name: 'Check money and stock' }).click();
    const link = await page
      .locator('.summary a')
      .first()
      .evaluate((one) => one.pathname);
    const { laws } = await shop().verify('--wait', '1');
    expect(laws.flatMap(({ gids = [] }) => gids)).toContain(link.replace('/orders/', ''));
  });

  it('keeps the link of an unknown order through a reload, and gives one time for the wait', async () => {
    const { page } = counter();
    await counter().open('fault=lost-response&retry=manual');
    await counter().buy();
    const { gid } = await counter().expectTruth('.card.timeout', isKnown);
    await page.reload();
    expect((await counter().expectTruth('.card.timeout', isKnown)).gid).toBe(gid);
    await page.getByRole('button', { name: 'Retry with the same key' }).click();
    await counter().expectTruth(ended);
    await page.goto(new URL(`/orders/${gid}?beside=${gid}`, page.url()).href);
    await page.locator('.truths').first().waitFor();
    const waits = (await page.locator('.below').innerText()).match(/(?<=customer waited )[\d.]+/g);
    expect(new Set(waits).size).toBe(1);
  });
});

describe.each([1, 8, 9])('the cards of stage %i', (stage) => {
  const counter = useShopCounter(useShop(stage));

  it.each(['', soldOut, 'fault=pause'])('with "%s"', async (parameters) => {
    await counter().open(parameters);
    await counter().buy();
    await expectKnownEnd(counter());
  });

  it('with too little money', async () => {
    await counter().open('');
    await counter().overspend();
    const { states } = await expectKnownEnd(counter());
    expect(states).toEqual([stage === 1 ? 'cancelled' : 'returned', 'untouched']);
  });

  for (const end of ['SIGCONT', 'SIGKILL'] as const)
    if (stage === 9)
      it(`with account stopped from outside, until ${end}`, async () => {
        await counter().open('');
        await expectTruthAroundStop(counter(), 'account', end);
      });
});
