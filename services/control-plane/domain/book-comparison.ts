import type { Book, ReadPageReply, ReadPageRequest } from '#generated/tristate/audit/v1/audit.js';
import type { AuditSource } from '#transactions/audit/audit.js';
import { gidAfter, type GidRange } from '#transactions/retention/gid-range.js';

interface PageEntry {
  readonly gid: string;
  readonly hash: string;
  readonly amountMinor: number;
  readonly pending: boolean;
}

/** A transaction whose order is PENDING, or on which two services disagree. */
export interface Difference {
  readonly gid: string;
  /** Entry of the order service; undefined if the order is REJECTED or missing. */
  readonly ordered: PageEntry | undefined;
  /** Entry of the participant. */
  readonly taken: PageEntry | undefined;
}

export interface ComparedPage extends GidRange {
  /** The slots whose checksums differ. */
  readonly slots: readonly number[];
  /** Changes with any entry in these slots, in either service. */
  readonly fingerprint: string;
}

export interface ListedPage extends ComparedPage {
  readonly differences: readonly Difference[];
}

interface PagePair extends GidRange {
  readonly ordered: ReadPageReply;
  readonly taken: ReadPageReply;
}

/** Compares a book of the order service, or of another initiator, with that of a participant. It has one page in memory at a time. */
export class BookComparison {
  constructor(
    private readonly book: Book,
    private readonly order: Pick<AuditSource, 'readPage'>,
    private readonly participant: AuditSource,
    private readonly selection: Pick<ReadPageRequest, 'participant' | 'action' | 'initiator'> = {},
  ) {}

  /** Compares the checksums of a range. */
  async *compare(range: GidRange): AsyncGenerator<ComparedPage> {
    for await (const { ordered, taken, ...page } of this.read(range, [])) {
      const slots = [...ordered.checksums.keys()].filter(
        (slot) => ordered.checksums[slot] !== taken.checksums[slot],
      );
      yield { ...page, slots, fingerprint: fingerprintOf([ordered, taken], slots) };
    }
  }

  /** Compares the entries of the slots that differed. New orders may have turned the page into several. */
  async *list({ first, last, slots }: ComparedPage): AsyncGenerator<ListedPage> {
    if (slots.length === 0) return;
    for await (const { ordered, taken, ...page } of this.read({ first, last }, slots)) {
      yield {
        ...page,
        slots,
        fingerprint: fingerprintOf([ordered, taken], slots),
        differences: differencesOf(entriesOf(ordered), entriesOf(taken)),
      };
    }
  }

  private async *read(range: GidRange, slots: readonly number[]): AsyncGenerator<PagePair> {
    for (let { first, last } = range; ;) {
      const request = { ...this.selection, book: this.book, first, slots: [...slots] };
      const ordered = await this.order.readPage({ ...request, last });
      const taken = await this.participant.readPage({ ...request, last: ordered.last });
      ({ last } = taken);
      // The participant has more transactions in this range, so the shorter page is read again.
      if (last !== ordered.last) continue;
      yield { first, last, ordered, taken };
      if (last === range.last) return;
      [first, last] = [gidAfter(last), range.last];
    }
  }
}

function fingerprintOf(pages: readonly ReadPageReply[], slots: readonly number[]): string {
  return pages
    .map(({ checksums }) => slots.reduce((sum, slot) => sum + BigInt(checksums[slot] ?? 0), 0n))
    .join();
}

function entriesOf({ entries }: ReadPageReply): PageEntry[] {
  if (entries === '') return [];
  return entries.split('\n').map((line) => {
    const fields = line.split(' ');
    return {
      gid: fields[0] ?? '',
      hash: fields[1] ?? '',
      amountMinor: Number(fields[2]),
      pending: fields[3] === 't',
    };
  });
}

function differencesOf(orders: readonly PageEntry[], takings: readonly PageEntry[]): Difference[] {
  const unmatched = new Map(takings.map((entry) => [entry.gid, entry]));
  const differences: Difference[] = [];
  for (const ordered of orders) {
    const { gid } = ordered;
    const taken = unmatched.get(gid);
    unmatched.delete(gid);
    if (ordered.hash !== taken?.hash) differences.push({ gid, ordered, taken });
  }
  for (const [gid, taken] of unmatched) differences.push({ gid, ordered: undefined, taken });
  return differences;
}
