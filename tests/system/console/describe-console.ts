import { afterAll, beforeAll, describe } from '@jest/globals';
import type { Browser, BrowserContextOptions } from 'playwright-core';
import type { OrderCause } from '#contract/console/order-causes.js';
import type { TestShop } from '../e2e/shop.js';
import { Customer, orderSchema, plentifulProducts } from '../e2e/shop-client.js';
import { startBrowser } from './browser.js';
import { describeLoad } from './describe-load.js';
import { describeMatrix } from './describe-matrix.js';
import { describeOutage } from './describe-outage.js';
import { describeOutcomeCards } from './describe-outcome-cards.js';
import { describeRemoteControl } from './describe-remote-control.js';
import { describeScreens, type Appearance } from './describe-screens.js';
import { describeShopping } from './describe-shopping.js';
import { describeTimeout } from './describe-timeout.js';
import { describeOpeningTraffic, describeSilence, describeTopology } from './describe-topology.js';
import { startConsole, type RunningConsole } from './running-console.js';
import { WatchedPage } from './watched-page.js';

export type ShopWithConsole = Pick<TestShop, 'stage' | 'url' | 'adminToken' | 'stateFolder' | 'pidOf'>;

/** A console beside the shop of a suite, and a browser. */
export interface ConsoleUnderTest {
  readonly shop: ShopWithConsole;
  readonly console: RunningConsole;
  /** An order that the shop has confirmed. */
  readonly orderId: string;
  readonly openPage: (path: string, options?: BrowserContextOptions) => Promise<WatchedPage>;
}

interface ConsoleOptions extends Appearance {
  /** Fault that makes an order time out. It costs some seconds. */
  readonly cause?: OrderCause;
  /** Process that stops and continues. */
  readonly stopped?: string;
  /** False omits the look at each screen, which costs most of the time. */
  readonly hasScreens?: boolean;
  /** True compares strategies on the Load screen, which needs stage 10. */
  readonly hasBalancing?: boolean;
}

/** The web console at one stage, in a real browser. Each stage covers another appearance. */
export function describeConsole(
  shop: () => ShopWithConsole,
  { cause, stopped, hasScreens = true, hasBalancing = false, ...appearance }: ConsoleOptions,
): void {
  describe('the web console', () => {
    let console: RunningConsole | undefined;
    let browser: Browser | undefined;
    let underTest: ConsoleUnderTest;
    beforeAll(async () => {
      const running = (console = await startConsole(shop()));
      const started = (browser = await startBrowser());
      const orderId = await placeOrder(shop().url);
      const openPage: ConsoleUnderTest['openPage'] = (path, options) =>
        WatchedPage.open(started, new URL(path, running.url).href, options);
      underTest = { shop: shop(), console: running, orderId, openPage };
    });
    afterAll(async () => {
      await browser?.close();
      await console?.stop();
    });

    if (hasScreens) {
      describe('screens', () => describeScreens(() => underTest, appearance));
      describe('the matrix', () => describeMatrix(() => underTest, appearance));
      describeRemoteControl(() => underTest);
    }
    if (hasBalancing) describe('the Load screen', () => describeLoad(() => underTest));
    describe('the shop', () => describeShopping(() => underTest, hasBalancing));
    if (stopped !== undefined) {
      describeTopology(() => underTest);
      describeSilence(() => underTest, stopped);
    }
    describeOpeningTraffic(() => underTest);
    describeOutcomeCards(() => underTest, cause !== undefined);
    if (cause !== undefined) describeTimeout(() => underTest, cause);
    if (hasBalancing) describeOutage(() => underTest);
  });
}

async function placeOrder(url: string): Promise<string> {
  const customer = await Customer.open(url);
  const [{ sku }] = await plentifulProducts(customer);
  return orderSchema.parse((await customer.postOrder({ items: [{ sku, quantity: 1 }] })).body).id;
}
