import { CustomerSession } from '#client/customer-session.js';
import type { FrontDoorClient } from '#client/front-door-client.js';
import { isPlentiful, listProducts } from '#client/products.js';
import type { LoadResult } from '../load-result.js';
import { reachTarget, requireTarget } from '../load-target.js';
import { runLoad } from '../run-load.js';
import { defaultWeights, kindOf, toMix } from '../scenarios.js';
import { authorizationLines, toShopWindow } from '../shop-visitors.js';

const clients = 4;
/** Limits the requests in flight while the shop hangs. */
const connections = 32;
const timeoutMs = 5_000;
/** Rejections that end with a new account. */
const accountProblems = ['insufficient-funds', 'unknown-account'];

/**
 * Visitors who send the default mix in rounds, for as long as their process lives. Each round renews old tokens, and
 * looks at the stock again.
 */
export class BackgroundVisitors {
  private customers: CustomerSession[] = [];
  private rounds = 0;

  /** @param rate requests per second */
  constructor(
    private readonly shop: FrontDoorClient,
    private readonly rate: number,
  ) {}

  /** @throws Failure if the shop is unavailable. A later round may succeed. */
  async visit(durationMs: number): Promise<LoadResult> {
    // The operator of the shop has started this process.
    const target = await reachTarget(requireTarget(this.shop.url, true));
    const products = await listProducts(this.shop, 1);
    // The last stock of each product is left to people and labs.
    const plentiful = products.filter(isPlentiful);
    const mix = toMix(defaultWeights).filter(({ scenario }) => scenario !== 'order' || plentiful.length > 0);
    const shopWindow = toShopWindow(plentiful.length > 0 ? plentiful : products);
    const result = await runLoad({
      ...target,
      kinds: mix.map((one) => kindOf(one, shopWindow)),
      clientHeaders: await this.logIn(),
      loop: { kind: 'open', shape: { kind: 'constant', rate: this.rate }, connections },
      durationMs,
      warmUpMs: 0,
      timeoutMs,
      seed: (this.rounds += 1),
      clients,
      workers: 1,
    });
    if (needsNewAccounts(result)) this.customers = [];
    return result;
  }

  private async logIn(): Promise<string[]> {
    while (this.customers.length < clients)
      this.customers.push(await CustomerSession.open(this.shop, { name: 'visitor' }));
    try {
      return await authorizationLines(this.customers);
    } catch (error) {
      // The shop may have lost its accounts together with its data.
      this.customers = [];
      throw error;
    }
  }
}

/** Money has run out, or the shop has lost the accounts or changed the key of its tokens. */
function needsNewAccounts({ orders, total }: LoadResult): boolean {
  return 'status 401' in total.errors || accountProblems.some((code) => code in orders.rejectedByReason);
}
