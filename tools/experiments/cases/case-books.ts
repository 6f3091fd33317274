import type { CustomerSession } from '#client/customer-session.js';
import { orderSchema, type Order } from '#contract/order/schemas.js';
import { describeEffects } from '#protocols/trace/effect-words.js';
import { effectsOf } from '#protocols/trace/effects.js';
import type { ProtocolEvent } from '#protocols/trace/protocol-event.js';
import { inChinese } from '#rendering/chinese-invariants.js';
import { formatMoney } from '#rendering/money.js';
import { namesOrder } from '#rendering/names-order.js';
import type { Words } from '../phrases.js';
import { queryContext } from '../shop/own-database.js';
import type { Scene } from '../trial/scene.js';
import { readStatement, strong } from '../trial/verdict/books.js';
import { tell } from './case-phrases.js';
import type { Purchase } from './purchase.js';

/** The services' records of one order. */
export interface StoredOrder {
  readonly id: string;
  /** The idempotency key that has created the order, if it is known. */
  readonly key: string | undefined;
  /** Undefined if the shop did not show the order. */
  readonly order: Order | 'absent' | undefined;
  /** Known only for a shop of the experiment's own, whose databases can be read. */
  readonly ledger: Ledger | undefined;
}

/** The debit and the refund are in minor units, and the rest in pieces. */
type Ledger = Readonly<Record<'debit' | 'refund' | 'taken' | 'returned', number>>;

const notFound = 404;

export async function readOrder(
  customer: CustomerSession | undefined,
  id: string,
): Promise<StoredOrder['order']> {
  const answer = await customer
    ?.call({ method: 'GET', path: `/api/orders/${id}`, headers: strong })
    .catch(() => undefined);
  if (answer?.kind !== 'answer') return undefined;
  return answer.status === notFound ? 'absent' : orderSchema.safeParse(answer.body).data;
}

async function readLedger({ shop }: Scene, id: string): Promise<Ledger | undefined> {
  type Row = { kind: string; amount: number };
  const [entries, movements] = await Promise.all([
    queryContext<Row>(
      shop,
      'account',
      'SELECT branch, kind, amount_minor::float8 AS amount FROM account.entries WHERE gid = $1',
      [id],
    ),
    queryContext<Row>(
      shop,
      'inventory',
      'SELECT branch, kind, sku, quantity AS amount FROM inventory.movements WHERE gid = $1',
      [id],
    ),
  ]);
  if (entries === undefined || movements === undefined) return undefined;
  // After `evolve`, the database of the former stage has the same rows.
  const rows = [...new Map([...entries, ...movements].map((row) => [JSON.stringify(row), row])).values()];
  const sumOf = (wanted: string): number =>
    rows.reduce((sum, { kind, amount }) => sum + (kind === wanted ? amount : 0), 0);
  return {
    debit: sumOf('debit'),
    refund: sumOf('refund'),
    taken: sumOf('taken'),
    returned: sumOf('returned'),
  };
}

/**
 * Reads the orders of a purchase, the oldest first. Undefined if none is known, although the shop may have an order.
 *
 * @param orderId an order that belongs to the purchase, although no answer may have named it
 */
export async function readOrders(
  scene: Scene,
  purchase: Purchase | undefined,
  orderId: string | undefined,
): Promise<StoredOrder[] | undefined> {
  const { attempts = [], customer } = purchase ?? {};
  const keys = attempts.flatMap(({ key }) => key ?? []);
  const text = 'SELECT id, idempotency_key AS key FROM orders.orders WHERE idempotency_key = ANY($1)';
  const rows =
    keys.length === 0
      ? undefined
      : await queryContext<{ id: string; key: string }>(scene.shop, 'order', text, [keys]);
  const keysById = new Map<string, string | undefined>(orderId === undefined ? [] : [[orderId, undefined]]);
  for (const attempt of attempts)
    if (attempt.orderId !== undefined) keysById.set(attempt.orderId, attempt.key);
  for (const { id, key } of rows ?? []) keysById.set(id, key);
  if (keysById.size === 0 && rows === undefined) return undefined;
  const orders: StoredOrder[] = [];
  for (const id of [...keysById.keys()].sort())
    orders.push({
      id,
      key: keysById.get(id),
      order: await readOrder(customer, id),
      ledger: await readLedger(scene, id),
    });
  return orders;
}

function describeStored({ id, key, order, ledger }: StoredOrder, isOneOfSeveral: boolean): Words {
  const state =
    order === undefined || order === 'absent'
      ? (order === undefined ? tell.unread : tell.absent)(id)
      : tell.stored(
          isOneOfSeveral && key !== undefined ? tell.withKey(id, key) : id,
          order.code === undefined ? order.status : `${order.status} (${order.code})`,
          order.totalMinor === null ? '' : tell.withTotal(formatMoney(order.totalMinor)),
          order.protocol,
        );
  if (ledger === undefined) return state;
  const { debit, refund, taken, returned } = ledger;
  const money = debit === 0 ? tell.noDebit : tell.debited(formatMoney(debit));
  const stock = taken === 0 ? tell.nothingTaken : tell.taken(taken);
  return tell.ledger(
    state,
    refund === 0 ? money : tell.refunded(money, formatMoney(refund)),
    returned === 0 ? stock : tell.returned(stock, returned),
  );
}

/** Returns a sentence only if the customer's balance disagrees with the customer's orders. */
async function describeStatement(customer: CustomerSession): Promise<Words[]> {
  const statement = await readStatement(customer);
  if (statement?.difference === undefined) return [];
  const { paidMinor, owedMinor } = statement;
  const difference = (paidMinor > owedMinor ? tell.tooMuch : tell.tooLittle)(
    formatMoney(Math.abs(paidMinor - owedMinor)),
  );
  return [tell.statement(formatMoney(paidMinor), formatMoney(owedMinor), difference)];
}

export const nameInvariant = (name: string): Words => ({ en: name, zh: inChinese(name) });

/** Returns what the branches of an order have done by its own messages, which the books may contradict. */
export function describeRecord(id: string, events: readonly ProtocolEvent[]): Words[] {
  const effects = effectsOf({ events }, true);
  if (effects.branches.every(({ state }) => state === 'unknown')) return [];
  const [en, zh] = [describeEffects(effects, 'en').join(', '), describeEffects(effects, 'zh').join('，')];
  return [tell.byMessages(id, { en, zh })];
}

export function listBrokenBy({ violated }: Scene, orderIds: readonly string[]): Words[] {
  return violated
    .filter((invariant) => orderIds.some((id) => namesOrder(invariant, id)))
    .map(({ name }) => tell.breaks(nameInvariant(name)));
}

/** Says what the books have about a purchase. @param purchase undefined if no measured request has placed the orders */
export async function describeBooks(
  scene: Scene,
  purchase: Purchase | undefined,
  orders: readonly StoredOrder[] | undefined,
): Promise<Words[]> {
  if (orders === undefined) return [];
  if (orders.length === 0) return [tell.noOrder];
  const ids = orders.map(({ id }) => id);
  return [
    ...orders.map((order) => describeStored(order, orders.length > 1)),
    ...(purchase === undefined
      ? [tell.foreign]
      : purchase.customer === undefined
        ? [tell.noAccount]
        : await describeStatement(purchase.customer)),
    ...listBrokenBy(scene, ids),
    ...scene.differences
      .filter(({ orderId = '' }) => ids.includes(orderId))
      .map(({ text }) => tell.difference(text)),
  ];
}
