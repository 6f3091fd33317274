import { setTimeout as sleep } from 'node:timers/promises';
import { Book, type Total } from '#generated/tristate/audit/v1/audit.js';
import type { AuditSource } from '#transactions/audit/audit.js';
import { BookComparison } from '#transactions/audit/book-comparison.js';
import { allGids, type GidRange } from '#transactions/retention/gid-range.js';
import { betweenReadingsMs, findViolations, type Violations } from './find-violations.js';

export interface Law {
  readonly name: string;
  readonly ok: boolean;
  readonly expected: string;
  readonly actual: string;
}

export interface Verdict {
  readonly ok: boolean;
  readonly laws: readonly Law[];
}

export interface Books {
  readonly account: AuditSource;
  readonly inventory: AuditSource;
  readonly order: AuditSource;
}

/** Checks the invariants on the running shop. Repeats until all of them hold, or `waitMs` is over. */
export async function checkInvariants(books: Books, waitMs: number): Promise<Verdict> {
  const giveUpAtMs = Date.now() + waitMs;
  let moneyRanges: readonly GidRange[] = [allGids];
  let stockRanges: readonly GidRange[] = [allGids];
  for (;;) {
    const [money, stock] = await Promise.all([
      findViolations(new BookComparison(Book.MONEY, books.order, books.account), moneyRanges),
      findViolations(new BookComparison(Book.STOCK, books.order, books.inventory), stockRanges),
    ]);
    const verdict = await judge(books, money, stock);
    if (verdict.ok || Date.now() >= giveUpAtMs) return verdict;
    [moneyRanges, stockRanges] = [money.suspects, stock.suspects];
    await sleep(betweenReadingsMs);
  }
}

async function judge(
  { account, inventory, order }: Books,
  money: Violations,
  stock: Violations,
): Promise<Verdict> {
  // One after the other: each reads a whole table within a deadline, and they share a database server.
  const paid = await account.summarize({ withoutBuckets: true });
  const moved = await inventory.summarize({ withoutBuckets: true });
  const ordered = await order.summarize({ withoutBuckets: true });
  const named = (service: string, laws: readonly Law[]): Law[] =>
    laws.map((law) => ({ ...law, name: `${service}: ${law.name}` }));
  const laws = [
    moneyLaw(paid.totals, money),
    crossLaw(
      'every CONFIRMED order has exactly one debit of its total, and every debit such an order',
      money,
    ),
    crossLaw('every CONFIRMED order took exactly its items, and everything taken has such an order', stock),
    ...named('account', paid.laws),
    ...named('inventory', moved.laws),
    ...named('order', ordered.laws),
  ];
  return { ok: laws.every(({ ok }) => ok), laws };
}

/** Σ balances + Σ confirmed orders = Σ opening balances. Debits of an order in flight count as confirmed. */
function moneyLaw(totals: readonly Total[], { unpaidMinor }: Violations): Law {
  const total = (wanted: string): number => totals.find(({ name }) => name === wanted)?.value ?? 0;
  const expected = total('opening');
  const actual = total('balances') + total('taken') + unpaidMinor;
  return {
    name: 'balances and confirmed orders add up to the opening balances',
    ok: actual === expected,
    expected: String(expected),
    actual: String(actual),
  };
}

function crossLaw(name: string, { count, examples }: Violations): Law {
  const named = examples.map(({ gid, ordered, taken }) => {
    if (ordered === undefined) return `${gid} was taken without a confirmed order`;
    return taken === undefined ? `${gid} is confirmed but nothing was taken` : `${gid} took something else`;
  });
  const more = count > named.length ? [`and ${count - named.length} more`] : [];
  return {
    name,
    ok: count === 0,
    expected: '0 exceptions',
    actual: count === 0 ? '0 exceptions' : `${count} exceptions: ${[...named, ...more].join('; ')}`,
  };
}
