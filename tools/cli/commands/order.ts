import { InvalidArgumentError, type Command } from 'commander';

import { describePlaced } from '#client/describe-placed.js';
import { Failure } from '#client/failure.js';
import { listSkus } from '#client/products.js';
import { orderDataSchema, type OrderData } from '#contract/order/order-data.js';
import { findShop } from '../find-shop.js';
import { openCustomer } from '../open-customer.js';
import { addShopOptions, printJson, wholeNumber } from '../options.js';
import type { NewOrder, PlacedOrder, CustomerSession } from '#client/customer-session.js';
import { addOutcomeOptions, protocolOption, type OutcomeOptions } from '../outcome-options.js';

interface OrderOptions extends OutcomeOptions {
  readonly count: number;
  readonly concurrency: number;
  readonly sku?: readonly string[];
  readonly quantity: number;
  readonly data?: OrderData;
}

const dataExample = `'{"shipping": {"address": "1 Main St"}}'`;

export function addOrder(program: Command): void {
  const command = program
    .command('order')
    .description(
      'place orders and print their outcomes; exit code 1 if a call failed or got no response, or if --fault or --explain finds a violated invariant, and 0 for PENDING',
    )
    .addOption(protocolOption())
    .option('--count <number>', 'number of orders', wholeNumber(1, 100_000), 1)
    .option('--concurrency <number>', 'number of orders in flight', wholeNumber(1, 64), 4)
    .option('--user <owner>', 'seeded user who orders (default: alice; with --url a new customer)')
    .option('--sku <sku...>', 'products of each order (default: a random one)')
    .option('--quantity <number>', 'quantity of each product', wholeNumber(1, 1_000_000), 1)
    .option(
      '--data <json>',
      `input for added services, by their name, such as ${dataExample}; can be repeated`,
      readData,
    );
  addShopOptions(addOutcomeOptions(command, 'order')).action(order);
}

/** Adds the entries of one `--data` to those of the earlier options. */
function readData(text: string, earlier: OrderData | undefined): OrderData {
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch {
    throw new InvalidArgumentError(`Enter JSON in single quotes, such as ${dataExample}.`);
  }
  const { data, error } = orderDataSchema.safeParse(json);
  if (data !== undefined) return { ...earlier, ...data };
  const { path, message } = error.issues[0] ?? { path: [], message: '' };
  throw new InvalidArgumentError(
    path.length === 0 ? `Enter an object, such as ${dataExample}.` : `${path.join('.')} ${message}.`,
  );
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
    // Loaded late, so that a plain order starts sooner.
    const { explainOrder } = await import('../explain-order.js');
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
      if (!options.json) process.stdout.write(`${describePlaced(placed)}\n`);
    }
  };
  await Promise.all(Array.from({ length: Math.min(options.concurrency, options.count) }, worker));
  return orders;
}

function newOrder({ sku, quantity, protocol, data }: OrderOptions, skus: readonly string[]): NewOrder {
  const chosen = sku ?? [skus[Math.floor(Math.random() * skus.length)] ?? ''];
  return { items: chosen.map((one) => ({ sku: one, quantity })), protocol, data };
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
