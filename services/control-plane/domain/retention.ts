import { Book } from '#generated/tristate/audit/v1/audit.js';
import { allGids, gidAfter, gidBefore, minGid, type GidRange } from '#transactions/retention/gid-range.js';
import { firstGids, maxListedGids, type WorkingRecords } from '#transactions/retention/working-records.js';
import type { Log } from '#transactions/runtime/observers.js';
import { crossChecksOf, type Books } from './check-invariants.js';

interface RetentionParts {
  readonly books: Books;
  /** Undefined in stages without a coordinator. */
  readonly log: WorkingRecords | undefined;
  readonly retentionMs: number;
  readonly logger: Log;
}

const roundsPerRetention = 4;
const maxBetweenRoundsMs = 60_000;
/** Maximum number of pages with retained transactions that a round examines again. The next round continues there. */
const maxRevisitedPages = 10;

/**
 * Retires the transactions that have ended in all services, so that their working records are deleted. A settled
 * transaction stays settled, so a round can be interrupted anywhere, and several processes can run rounds at once.
 * docs/how-it-works/retention.md has the argument.
 */
export class Retention {
  /** The order service is last: so it retains every transaction that another service retains. */
  private readonly services: readonly WorkingRecords[];
  private revisitFrom = allGids.first;
  private timer: NodeJS.Timeout | undefined;
  private isStopped = false;

  constructor(private readonly parts: RetentionParts) {
    const { books, log } = parts;
    this.services = [...otherParticipants(books), log ?? [], books.order.records].flat();
  }

  start(): void {
    const pauseMs = Math.min(maxBetweenRoundsMs, this.parts.retentionMs / roundsPerRetention);
    this.timer = setTimeout(() => void this.runAndReschedule(), pauseMs);
  }

  stop(): void {
    this.isStopped = true;
    clearTimeout(this.timer);
  }

  async runRound(): Promise<void> {
    const { books, retentionMs } = this.parts;
    const progress = await Promise.all(this.services.map((one) => one.readProgress({ first: allGids.last })));
    const latestOfOther = progress
      .flatMap(({ latestBegun }) => latestBegun ?? [])
      .sort()
      .at(-1);
    const { last = '' } = (await books.order.records.closeGids?.({ retentionMs, latestOfOther })) ?? {};
    if (last === '') return;
    let first: string | undefined = minGid(progress.map(({ horizon }) => horizon));
    while (first !== undefined && first <= last) first = await this.retirePage({ first, last });
    if (first !== undefined) await this.revisit();
  }

  private async runAndReschedule(): Promise<void> {
    try {
      await this.runRound();
    } catch (error) {
      if (!this.isStopped)
        this.parts.logger.warn({ err: error }, 'cannot delete the records of ended transactions; retrying');
    }
    if (!this.isStopped) this.start();
  }

  /** Retained transactions may have ended, or have been repaired. */
  private async revisit(): Promise<void> {
    for (let page = 0; page < maxRevisitedPages; page += 1) {
      const { retained } = await this.parts.books.order.records.readProgress({ first: this.revisitFrom });
      const [first, last] = [retained[0], retained.at(-1)];
      const next =
        first === undefined || last === undefined ? undefined : await this.retirePage({ first, last });
      this.revisitFrom = next ?? allGids.first;
      if (next === undefined) return;
    }
  }

  /** Retires the first page of a range. Returns the gid after that page, or undefined if the round should end. */
  private async retirePage(range: GidRange): Promise<string | undefined> {
    if (this.isStopped) return undefined;
    const { first } = range;
    const page = await this.firstPageOf(range);
    const retained = await this.findUnsettled(page);
    // Nothing is known about the gids after a full list.
    const last = retained[maxListedGids - 1] ?? page.last;
    for (const service of this.services) {
      const { done } = await service.retire({ first, last, retained });
      if (!done) return undefined;
    }
    return gidAfter(last);
  }

  /** The page ends where the first service has a full page, whichever service has begun the transactions. */
  private async firstPageOf(range: GidRange): Promise<GidRange> {
    const { first } = range;
    const orders = await this.parts.books.order.readPage({ ...range, book: Book.MONEY, slots: [] });
    const progress = await Promise.all(this.services.map((one) => one.readProgress({ first })));
    const ends = progress.flatMap(({ nextPage }) => (nextPage === undefined ? [] : gidBefore(nextPage)));
    return { first, last: minGid([orders.last, ...ends]) };
  }

  /**
   * The order of the reads matters. A branch that is decided after the first read shows in the books, and a transaction
   * that has changed the books shows in the log.
   */
  private async findUnsettled(range: GidRange): Promise<string[]> {
    const { books, log, retentionMs } = this.parts;
    const request = { ...range, retentionMs, hasCoordinator: log !== undefined };
    let unsettled: string[] = [];
    const add = (gids: readonly string[]): void => {
      unsettled = firstGids([...unsettled, ...gids]);
    };
    for (const records of [books.order.records, ...otherParticipants(books)])
      add((await records.listUnsettled(request)).gids);
    for (const { comparison } of await crossChecksOf(books)) {
      for await (const page of comparison.compare(range))
        for await (const { differences } of comparison.list(page)) add(differences.map(({ gid }) => gid));
    }
    if (log !== undefined) add((await log.listUnsettled(request)).gids);
    return unsettled;
  }
}

function otherParticipants({ account, inventory, added = [] }: Books): WorkingRecords[] {
  return [account, inventory, ...added.map(({ source }) => source)].map(({ records }) => records);
}
