/** Judges each read of a balance, a stock or a shipment by the guarantee of its consistency level. */
import { Timeline } from '#protocols/consistency/timeline.js';
import { sessionOf, type Exchange, type History } from '../history.js';
import type { Amount, Change } from './amount.js';
import { isReplicaAhead, ruledOutFor } from './guarantees.js';
import { valueOf } from './list-amounts.js';
import { isFinal } from './told-deals.js';
import type { Violation } from './violation.js';

/** The response from which a session has learned the outcome of a change. */
interface Learned {
  readonly exchange: Exchange;
  /** True if the same session has requested the change. Otherwise it has only seen the change. */
  readonly isOwnWrite: boolean;
}

/** One session's knowledge of one amount. */
interface Knowledge {
  readonly learned: ReadonlyMap<Change, Learned>;
  /** The latest moment that a read of the session must have shown, for each time. */
  readonly shownMoments: Timeline;
  /** The changes that a read of the session has shown before their outcome was reported, with that read. */
  readonly shown: Map<Change, Exchange>;
  lastRead?: Exchange;
}

/** A violation shows at most this many of the changes that the read may have missed. */
const maxShownChanges = 3;

export function judgeAmountReads(
  { exchanges }: History,
  amounts: ReadonlyMap<string, Amount>,
): { violations: Violation[]; reads: number } {
  const knowledges = new Map<string, Knowledge>();
  const violations: Violation[] = [];
  let reads = 0;
  for (const read of exchanges) {
    const amount = read.method === 'GET' ? amounts.get(read.path) : undefined;
    const value =
      amount && (read.path.startsWith('/api/shipments/') ? shipmentValue(read, amount) : valueOf(read));
    if (amount === undefined || value === undefined) continue;
    reads += 1;
    const name = `${sessionOf(read)} ${read.path}`;
    const knowledge = knowledges.get(name) ?? {
      learned: listLearned(amount, sessionOf(read)),
      shownMoments: new Timeline(),
      shown: new Map(),
    };
    knowledges.set(name, knowledge);
    const { fromMs, known } = requirementOf(read, knowledge);
    const momentMs = amount.findMoment(value, fromMs, read.endedAtMs, (change) => known.has(change));
    if (momentMs === undefined) violations.push(explain(read, value, amount, knowledge, { fromMs, known }));
    else if (read.gotToken) {
      knowledge.shownMoments.advance(read.endedAtMs, momentMs);
      for (const change of amount.listShown(value, momentMs, read.endedAtMs))
        if (!knowledge.shown.has(change)) knowledge.shown.set(change, read);
    }
    knowledge.lastRead = read;
  }
  return { violations, reads };
}

/** A shipment is 1 while it is booked. A reservation contradicts both outcomes, so it gets the opposite value. */
function shipmentValue({ status, answer }: Exchange, { changes: [booking] }: Amount): number | undefined {
  if (status !== 200) return status === 404 ? 0 : undefined;
  return answer['status'] === 'BOOKED' || !booking.isKept ? 1 : 0;
}

function listLearned({ changes }: Amount, session: string): Map<Change, Learned> {
  const learned = new Map<Change, Learned>();
  const isOfSession = (exchange: Exchange): boolean => sessionOf(exchange) === session;
  for (const change of changes) {
    const { deal, isDoubtful, settledAtMs, startedAtMs } = change;
    if (isDoubtful || settledAtMs === Infinity || startedAtMs === Infinity) continue;
    const stored = deal?.reports.filter((report) => isFinal(report) && report.path !== undefined);
    const told = stored?.map(({ exchange }) => exchange) ?? change.exchanges;
    const exchange = told.find((one) => one.gotToken && isOfSession(one));
    if (exchange !== undefined)
      learned.set(change, { exchange, isOwnWrite: deal?.attempts.some(isOfSession) ?? true });
  }
  return learned;
}

interface Requirement {
  /** The earliest moment that the read may show. */
  readonly fromMs: number;
  /** The changes whose outcome the read must show. */
  readonly known: ReadonlySet<Change>;
}

function requirementOf(read: Exchange, { learned, shownMoments, shown }: Knowledge): Requirement {
  const ruledOut = ruledOutFor(read);
  const known = new Set<Change>();
  if (ruledOut.includes('stale')) return { fromMs: read.startedAtMs, known };
  let fromMs = ruledOut.includes('monotonic') ? shownMoments.before(read.startedAtMs) : -1;
  for (const [change, { exchange, isOwnWrite }] of learned) {
    const isPromised = ruledOut.includes('causal') || (isOwnWrite && ruledOut.includes('readYourWrites'));
    if (!isPromised || exchange.endedAtMs > read.startedAtMs) continue;
    known.add(change);
    fromMs = Math.max(fromMs, change.startedAtMs);
  }
  if (ruledOut.includes('monotonic'))
    for (const [change, earlier] of shown)
      if (earlier.endedAtMs <= read.startedAtMs && !isReplicaAhead(earlier, read)) known.add(change);
  return { fromMs, known };
}

function explain(
  read: Exchange,
  value: number,
  amount: Amount,
  { learned, lastRead }: Knowledge,
  { fromMs, known }: Requirement,
): Violation {
  const shownMs = amount.findMoment(value, -1, read.endedAtMs, () => false);
  const missed = amount.changes
    .filter((change) => known.has(change) || change.settledAtMs <= fromMs)
    .sort((one, other) => one.settledAtMs - other.settledAtMs)
    .slice(-maxShownChanges);
  const evidence = missed.flatMap((change) =>
    [...change.exchanges, learned.get(change)?.exchange ?? []].flat(),
  );
  const text =
    shownMs === undefined
      ? `No state of ${read.path} agrees with the value of the last read.`
      : `The last read shows an older state of ${read.path} than the level ${read.consistency} allows.`;
  return {
    rule: 'wrong-amount',
    text,
    exchanges: [...evidence, ...(lastRead === undefined ? [] : [lastRead]), read],
  };
}
