/**
 * Bugs and harmless changes. A language model derived them from the code of the services, before it had
 * read the checks. `stored-items-sorted`, and the releases from `log-in-ignores-case` on, came later.
 * Never remove or soften a bug because `watch` misses it.
 */
import { randomUUID } from 'node:crypto';
import { Cache } from '#cache/cache.js';
import { Problem } from '#contract/errors/problem.js';
import { debitAccountAction, reserveStockAction } from '#contract/order/actions.js';
import { PostgresAccounts } from '#services/account/adapters/accounts.js';
import * as money from '#services/account/adapters/account-statements.js';
import { debitAccount } from '#services/account/adapters/debit-account.js';
import { PostgresProducts, search } from '#services/inventory/adapters/products.js';
import * as stock from '#services/inventory/adapters/stock-statements.js';
import { confirmOrder } from '#services/order/adapters/confirm-order.js';
import { CoordinatedExecution } from '#services/order/adapters/stage-10/coordinated-execution.js';
import { PostgresOrders } from '#services/order/adapters/orders.js';
import type { OrderPage } from '#services/order/domain/orders.js';
import { PlaceOrder } from '#services/order/domain/place-order.js';
import { PriceList } from '#services/order/domain/price-list.js';
import { ProductIndex } from '#services/search/domain/product-index.js';
import type { ApplyResult } from '#transactions/participant/branch-handler.js';
import { editPayloads, editSql, wrap, type Release } from './release.js';

export const releases: readonly Release[] = [
  // A payment fee of 2 % is debited, but no order shows it.
  {
    name: 'debit-adds-fee',
    service: 'account',
    protocol: 'saga',
    change: () =>
      editPayloads(debitAccountAction, (payload) => ({
        ...payload,
        amountMinor: Math.ceil(payload.amountMinor * 1.02),
      })),
  },
  // The amount is converted from cents, although the balance is in cents.
  {
    name: 'debit-in-major-units',
    service: 'account',
    protocol: 'tcc',
    change: () =>
      editPayloads(debitAccountAction, (payload) => ({
        ...payload,
        amountMinor: Math.round(payload.amountMinor / 100),
      })),
  },
  // The ledger is right, but the balance grows.
  {
    name: 'debit-has-wrong-sign',
    service: 'account',
    protocol: '2pc',
    change: () =>
      editSql(money.debit, 'balance_minor - total.amount_minor', 'balance_minor + total.amount_minor'),
  },
  // A filter for free orders is inverted: the balance is right, but the ledger has no entry.
  {
    name: 'debit-skips-ledger',
    service: 'account',
    protocol: '3pc',
    change: () =>
      editSql(
        money.debit,
        "'debit', account_id, amount_minor FROM accepted",
        "'debit', account_id, amount_minor FROM accepted WHERE amount_minor = 0",
      ),
  },
  // A variable outlives its request.
  {
    name: 'debit-hits-previous-customer',
    service: 'account',
    protocol: 'saga',
    change: () => {
      let previous: string | undefined;
      editPayloads(debitAccountAction, (payload) => {
        const accountId = previous ?? payload.accountId;
        previous = payload.accountId;
        return { ...payload, accountId };
      });
    },
  },
  // The money is debited, and also stays held.
  {
    name: 'confirm-keeps-hold',
    service: 'account',
    protocol: 'tcc',
    change: () => editSql(money.confirm, ', held_minor = held_minor - total.amount_minor', ''),
  },
  // Customers who have enough money are refused.
  {
    name: 'funds-check-inverted',
    service: 'account',
    protocol: '2pc',
    change: () =>
      editSql(money.debit, 'WHEN available_minor < amount_minor', 'WHEN available_minor > amount_minor'),
  },
  // The size of a pack defaults to two.
  {
    name: 'stock-taken-twice',
    service: 'inventory',
    protocol: '3pc',
    change: () =>
      editPayloads(reserveStockAction, ({ items }) => ({
        items: items.map((item) => ({ ...item, quantity: item.quantity * 2 })),
      })),
  },
  // Orders with one item are right.
  {
    name: 'stock-takes-first-item-only',
    service: 'inventory',
    protocol: 'saga',
    change: () => editPayloads(reserveStockAction, ({ items }) => ({ items: items.slice(0, 1) })),
  },
  // Items count as sold, and can be sold again.
  {
    name: 'stock-stays-available',
    service: 'inventory',
    protocol: '2pc',
    change: () => editSql(stock.take, 'available = locked.available - total.quantity, ', ''),
  },
  // Sold items count as reserved for ever, so the three counters still add up.
  {
    name: 'confirm-keeps-reservation',
    service: 'inventory',
    protocol: 'tcc',
    change: () =>
      editSql(
        stock.confirm,
        'reserved = reserved - total.quantity, sold = sold + total.quantity',
        'sold = sold',
      ),
  },
  // The compensation was copied from TCC. Only an order that is rejected after it took its stock shows this.
  {
    name: 'compensation-keeps-stock',
    service: 'inventory',
    protocol: 'saga',
    change: () => editSql(stock.cancel, 'UNION ALL SELECT sku, quantity, 0, quantity FROM reversed', ''),
  },
  // The code was released without its migration.
  {
    name: 'stock-needs-missing-column',
    service: 'inventory',
    protocol: '3pc',
    change: () =>
      editSql(
        stock.take,
        'sold = sold + total.quantity',
        'sold = sold + total.quantity, last_sold_at = now()',
      ),
  },
  // Orders for one piece of each product are right.
  {
    name: 'total-ignores-quantity',
    service: 'order',
    protocol: '2pc',
    change: () =>
      wrap(CoordinatedExecution.prototype, 'place', (place, order, deadlineAtMs) =>
        place(
          { ...order, totalMinor: order.items.reduce((sum, item) => sum + item.priceMinor, 0) },
          deadlineAtMs,
        ),
      ),
  },
  // All services agree on an order that the customer has not placed.
  {
    name: 'quantity-off-by-one',
    service: 'order',
    protocol: 'tcc',
    change: () =>
      wrap(PlaceOrder.prototype, 'place', (place, request, deadlineAtMs) =>
        place(
          { ...request, items: request.items.map((item) => ({ ...item, quantity: item.quantity + 1 })) },
          deadlineAtMs,
        ),
      ),
  },
  // A shadow request, meant to compare two code paths, places a real order.
  {
    name: 'order-placed-twice',
    service: 'order',
    protocol: 'saga',
    change: () =>
      wrap(PlaceOrder.prototype, 'place', async (place, request, deadlineAtMs) => {
        const shadow = { ...request, idempotencyKey: randomUUID() };
        const [placed] = await Promise.all([place(request, deadlineAtMs), place(shadow, deadlineAtMs)]);
        return placed;
      }),
  },
  // Inventory rejects each order, because its prices differ from the catalogue.
  {
    name: 'prices-include-tax',
    service: 'order',
    protocol: '3pc',
    change: () =>
      wrap(PriceList.prototype, 'quote', async (quote, skus, deadlineAtMs) => {
        const prices = await quote(skus, deadlineAtMs);
        if (prices === 'unavailable') return prices;
        return new Map([...prices].map(([sku, price]) => [sku, price && Math.round(price * 1.19)]));
      }),
  },
  // The wrong statement ends the order: it is paid and has its stock, but is stored as REJECTED.
  {
    name: 'confirm-rejects-order',
    service: 'order',
    protocol: 'saga',
    change: () => {
      confirmOrder.apply = async (sql, branches) => {
        await confirmOrder.cancel(
          sql,
          branches.map((branch) => ({ ...branch, code: 'cancelled' })),
        );
        return branches.map(() => ({ result: 'applied', fresh: true }));
      };
    },
  },
  // The customer gets a confirmation, and nothing is stored.
  {
    name: 'dry-run-left-on',
    service: 'order',
    protocol: '2pc',
    change: () =>
      wrap(CoordinatedExecution.prototype, 'place', () => Promise.resolve({ outcome: 'committed' })),
  },
  // Every third order is executed, and then answered with status 500.
  {
    name: 'receipt-fails-after-commit',
    service: 'order',
    protocol: 'tcc',
    change: () => {
      let count = 0;
      wrap(PlaceOrder.prototype, 'place', async (place, request, deadlineAtMs) => {
        const placed = await place(request, deadlineAtMs);
        count += 1;
        if (count % 3 === 0) throw new Error('The receipt has no template');
        return placed;
      });
    },
  },
  // Meant to be harmless. But the request's hash changes, so the other version refuses a retry of the same request.
  {
    name: 'items-sorted',
    service: 'order',
    protocol: 'saga',
    change: () =>
      wrap(PlaceOrder.prototype, 'place', (place, request, deadlineAtMs) =>
        place(
          { ...request, items: request.items.toSorted((one, other) => one.sku.localeCompare(other.sku)) },
          deadlineAtMs,
        ),
      ),
  },
  // An order lists its items by sku, and the request's hash stays the same.
  {
    name: 'stored-items-sorted',
    service: 'order',
    protocol: 'saga',
    isHarmless: true,
    change: () =>
      wrap(CoordinatedExecution.prototype, 'place', (place, order, deadlineAtMs) =>
        place(
          { ...order, items: order.items.toSorted((one, other) => one.sku.localeCompare(other.sku)) },
          deadlineAtMs,
        ),
      ),
  },
  // The same assignments in another order.
  {
    name: 'stock-statement-reordered',
    service: 'inventory',
    protocol: '2pc',
    isHarmless: true,
    change: () =>
      editSql(
        stock.take,
        'available = locked.available - total.quantity, sold = sold + total.quantity',
        'sold = sold + total.quantity, available = locked.available - total.quantity',
      ),
  },
  // Each branch of a batch gets a statement of its own.
  {
    name: 'holds-one-by-one',
    service: 'account',
    protocol: 'tcc',
    isHarmless: true,
    change: () =>
      wrap(debitAccount, 'try', async (hold, sql, branches) => {
        const results: ApplyResult[] = [];
        for (const branch of branches) results.push(...(await hold(sql, [branch])));
        return results;
      }),
  },
  // Owners are looked up in capitals, but stored as they were typed, so every log-in is refused.
  {
    name: 'log-in-ignores-case',
    service: 'account',
    protocol: 'saga',
    change: () =>
      wrap(PostgresAccounts.prototype, 'byOwner', (byOwner, owner) => byOwner(owner.toUpperCase())),
  },
  // Every search gets status 500. The list without a query works.
  {
    name: 'search-needs-missing-column',
    service: 'inventory',
    protocol: 'saga',
    change: () => editSql(search, 'WHERE octet_length', 'WHERE is_listed AND octet_length'),
  },
  // An experiment with discounts changes the price of every second read, but not the price of an order.
  {
    name: 'price-wrong-in-half-of-reads',
    service: 'inventory',
    protocol: 'saga',
    change: () => {
      let count = 0;
      wrap(PostgresProducts.prototype, 'bySku', async (bySku, sku) => {
        const product = await bySku(sku);
        count += 1;
        return product && count % 2 === 0 ? { ...product, priceMinor: product.priceMinor - 10 } : product;
      });
    },
  },
  // The key of a cache lacks the customer. No order is lost.
  {
    name: 'order-list-cached-for-all',
    service: 'order',
    protocol: 'saga',
    change: () => {
      const pages = new Map<string, OrderPage>();
      wrap(PostgresOrders.prototype, 'ofAccount', async (ofAccount, accountId, page, pageSize) => {
        const key = JSON.stringify([page, pageSize]);
        const found = pages.get(key) ?? (await ofAccount(accountId, page, pageSize));
        pages.set(key, found);
        return found;
      });
    },
  },
  // A search never ends. After its timeout, nginx gets the right answer from the stable version.
  {
    name: 'search-hangs',
    service: 'inventory',
    protocol: 'saga',
    change: () =>
      wrap(PostgresProducts.prototype, 'search', (find, query) =>
        query.query === '' ? find(query) : new Promise<never>(() => undefined),
      ),
  },
  // Every page repeats the first page. The search service has no canary, so the whole shop is released.
  {
    name: 'index-ignores-page',
    service: 'search',
    protocol: 'saga',
    change: () => wrap(ProductIndex.prototype, 'search', (find, query) => find({ ...query, page: 1 })),
  },
  // Orders no longer invalidate the cache, so a product shows its former stock until its entry expires.
  {
    name: 'cache-never-invalidated',
    service: 'inventory',
    protocol: 'saga',
    needsCache: true,
    change: () => wrap(Cache.prototype, 'invalidate', () => Promise.resolve()),
  },
  // The code is right, but its machine is so busy that the first passwords are not hashed in time.
  {
    name: 'account-opening-overloaded',
    service: 'account',
    protocol: 'saga',
    isHarmless: true,
    change: () => {
      let count = 0;
      wrap(PostgresAccounts.prototype, 'add', (add, account) => {
        count += 1;
        return count <= 5 ? Promise.reject(new Problem('overloaded')) : add(account);
      });
    },
  },
];
