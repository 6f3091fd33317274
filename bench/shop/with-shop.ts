import { BenchShop, type BenchShopOptions } from './bench-shop.js';

const signals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/** Lends a shop to `work`, and stops it in whatever way that ends; a signal stops it too. */
export async function withShop<Result>(
  options: BenchShopOptions,
  work: (shop: BenchShop) => Promise<Result>,
): Promise<Result> {
  const shop = new BenchShop(await BenchShop.findPort(), options);
  let interrupted = false;
  const onSignal = (): void => {
    interrupted = true;
    options.progress.line('! interrupted');
    void shop.stop().finally(() => process.exit(1));
  };
  for (const name of signals) process.once(name, onSignal);
  try {
    await shop.start();
    return await work(shop);
  } catch (error) {
    if (!interrupted) options.progress.line(`! failed; the logs are kept in ${shop.keepLogs()}`);
    throw error;
  } finally {
    await options.progress.step('stop', () => shop.stop());
    for (const name of signals) process.removeListener(name, onSignal);
  }
}
