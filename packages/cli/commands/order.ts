import { Option, type Command } from 'commander';
import { commitProtocols } from '#protocols/commit/catalogue.js';

import { Failure } from '#client/failure.js';
import { listSkus } from '#client/products.js';
import { findShop } from '../find-shop.js';
import { openCustomer } from '../open-customer.js';
import { addShopOptions, duration, printJson, wholeNumber, type ShopOptions } from '../options.js';
import type { NewOrder, PlacedOrder, CustomerSession } from '#client/customer-session.js';
import { explainOrder } from '../explain-order.js';
import { faultForm, type WrittenFault } from '#labs/commit/fault-syntax.js';
import { faultArgument } from '../fault-argument.js';

interface OrderOptions extends ShopOptions {
  readonly protocol?: string;
  readonly count: number;
  readonly concurrency: number;
  readonly user?: string;
  readonly sku?: readonly string[];
  readonly quantity: number;
  readonly timeout: number;
  readonly wait?: true;
  readonly fault?: readonly WrittenFault[];
  readonly faultTtl: number;
  readonly explain?: true;
}

export function addOrder(program: Command): void {
  addShopOptions(
    program
      .command('order')
      .description('place orders and print their outcomes; exit code 1 if one failed or is unknown')
      .addOption(
        new Option('--protocol <name>', 'commit protocol (default: the one of the shop)').choices(
          Object.keys(commitProtocols),
        ),
      )
      .option('--count <number>', 'number of orders', wholeNumber(1, 100_000), 1)
      .option('--concurrency <number>', 'number of orders in flight', wholeNumber(1, 64), 4)
      .option('--user <owner>', 'seeded user who orders (default: alice; with --url a new customer)')
      .option('--sku <sku...>', 'products of each order (default: a random one)')
      .option('--quantity <number>', 'quantity of each product', wholeNumber(1, 1_000_000), 1)
      .option(
        '--timeout <seconds>',
        'duration in seconds for which a request without a response is retried',
        duration(0.1, 600, 's'),
        30,
      )
      .option('--wait', 'wait until pending orders are final')
      .option('--explain', 'draw the events of the order, and check the invariants')
      .addOption(
        new Option(
          '--fault <fault>',
          `fault for this order only, once unless it ends in #NTH+: ${faultForm}; can be repeated`,
        ).argParser(faultArgument),
      )
      .option('--fault-ttl <ms>', 'duration in ms of a fault with #NTH+', duration(1_000, 60_000), 6_000),
  ).action(order);
}

async function order(options: OrderOptions): Promise<void> {
  const { fault: faults = [], explain = false, count } = options;
  const staged = faults.length > 0 || explain;
  if (staged && count > 1)
    throw new Failure('--fault and --explain work with a single order: leave --count out.');
  const shop = await findShop(options);
  const customer = await openCustomer(shop, options.user, Math.round(options.timeout * 1000));
  const skus = options.sku ?? (await listSkus(shop.frontDoor));
  if (staged) {
    await explainOrder({ control: shop.control, customer }, newOrder(options, skus), {
      ...options,
      faults,
      explain,
    });
    return;
  }
  const orders = await placeAll(customer, options, skus);
  const sum = countOutcomes(orders);
  if (options.json) printJson({ orders, sum });
  else process.stdout.write(`\n${sentence(sum)}\n`);
  process.exitCode = sum['UNKNOWN'] || sum['FAILED'] ? 1 : 0;
}

async function placeAll(
  customer: CustomerSession,
  options: OrderOptions,
  skus: readonly string[],
): Promise<PlacedOrder[]> {
  const orders: PlacedOrder[] = [];
  let left = options.count;
  const worker = async (): Promise<void> => {
    while (left-- > 0) {
      const placed = await customer.placeOrder(newOrder(options, skus), { wait: options.wait });
      orders.push(placed);
      if (!options.json) process.stdout.write(`${line(placed)}\n`);
    }
  };
  await Promise.all(Array.from({ length: Math.min(options.concurrency, options.count) }, worker));
  return orders;
}

function newOrder({ sku, quantity, protocol }: OrderOptions, skus: readonly string[]): NewOrder {
  const chosen = sku ?? [skus[Math.floor(Math.random() * skus.length)] ?? ''];
  return { items: chosen.map((one) => ({ sku: one, quantity })), protocol };
}

function line({ outcome, id, code, totalMinor, servedBy, latencyMs, attempts }: PlacedOrder): string {
  const parts = [
    outcome.padEnd(9),
    id ?? '',
    code ?? '',
    totalMinor === undefined ? '' : (totalMinor / 100).toFixed(2),
    servedBy,
    `${latencyMs.toFixed(0)} ms`,
    attempts > 1 ? `(${attempts} attempts)` : '',
  ];
  return parts.filter((part) => part !== '').join('  ');
}

function countOutcomes(orders: readonly PlacedOrder[]): Record<string, number> {
  const sum: Record<string, number> = {};
  for (const { outcome } of orders) sum[outcome] = (sum[outcome] ?? 0) + 1;
  return sum;
}

function sentence(sum: Readonly<Record<string, number>>): string {
  return Object.entries(sum)
    .map(([outcome, count]) => `${count} ${outcome}`)
    .join(', ');
}
