import { setTimeout as sleep } from 'node:timers/promises';
import type { BookComparison, ComparedPage, Difference, ListedPage } from './book-comparison.js';
import { maxListedViolations } from '#transactions/audit/audit.js';
import type { GidRange } from '#transactions/retention/gid-range.js';

/** The lasting differences between two books. */
export interface Violations {
  readonly count: number;
  /** Money of their confirmed orders, less their debits. */
  readonly unpaidMinor: number;
  readonly examples: readonly Difference[];
  /** The pages that differed, perhaps only because of orders in flight. A further check can skip the others. */
  readonly suspects: readonly GidRange[];
}

export const betweenReadingsMs = 300;

/**
 * The books are read one after the other, so they differ for a transaction in flight. A difference counts if it
 * appears in two successive readings, and its order is PENDING in neither.
 *
 * @param pauseMs the time between the readings; 0 if the caller knows that no transaction of the ranges is in flight
 */
export async function findViolations(
  books: BookComparison,
  ranges: readonly GidRange[],
  maxExamples = maxListedViolations,
  pauseMs = betweenReadingsMs,
): Promise<Violations> {
  const suspects: ComparedPage[] = [];
  for (const range of ranges)
    for await (const page of books.compare(range)) if (page.slots.length > 0) suspects.push(page);
  if (suspects.length > 0) await sleep(pauseMs);
  const found = { count: 0, unpaidMinor: 0, examples: [] as Difference[], suspects };
  for (const suspect of suspects) {
    for await (const page of books.list(suspect)) {
      // If nothing has changed since the checksums were read, they were the first reading.
      const lasting =
        page.fingerprint === suspect.fingerprint ? ofEndedOrders(page) : await readAgain(books, page);
      found.count += lasting.length;
      found.examples.push(...lasting.slice(0, maxExamples - found.examples.length));
      for (const { ordered, taken } of lasting)
        found.unpaidMinor += (ordered?.amountMinor ?? 0) - (taken?.amountMinor ?? 0);
    }
  }
  return found;
}

/** The differences of a page that are still there after a pause. */
async function readAgain(books: BookComparison, page: ListedPage): Promise<Difference[]> {
  const before = new Set(ofEndedOrders(page).map(({ gid }) => gid));
  if (before.size === 0) return [];
  await sleep(betweenReadingsMs);
  const lasting: Difference[] = [];
  for await (const again of books.list(page))
    lasting.push(...ofEndedOrders(again).filter(({ gid }) => before.has(gid)));
  return lasting;
}

function ofEndedOrders({ differences }: ListedPage): Difference[] {
  return differences.filter(({ ordered }) => ordered?.pending !== true);
}
