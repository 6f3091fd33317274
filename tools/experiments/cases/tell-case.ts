import type { CaseOrder, CustomerCase } from '#contract/console/customer-case.js';
import type { ProtocolEvent } from '#protocols/trace/protocol-event.js';
import { formatFigure } from '#rendering/figure-text.js';
import { formatMoney } from '#rendering/money.js';
import { namesOrder } from '#rendering/names-order.js';
import type { Words } from '../phrases.js';
import type { Scene } from '../trial/scene.js';
import { describeBooks, describeRecord, nameInvariant, readOrders, type StoredOrder } from './case-books.js';
import {
  findLongestWait,
  labelOf,
  tellCause,
  tellDoubleCharge,
  tellFaults,
  tellRequest,
  tellStaleRead,
} from './case-cause.js';
import { readEvents, traceOrder } from './case-diagram.js';
import {
  gatherFacts,
  readPromotions,
  serversOf,
  spanOf,
  type CaseFacts,
  type Promotion,
} from './case-facts.js';
import { tell } from './case-phrases.js';
import { findLoss, tellDamage, tellLoss, tellSuspectedUndo } from './damage-cause.js';
import { listOverlapping, type Example } from './find-example.js';
import { purchaseOfRequest, purchaseOfStaleRead, type Attempt } from './purchase.js';
import { inOrderOfTime, tellPromotions, tellPurchase, tellStep } from './story.js';
import { tellTestimony } from './tell-testimony.js';
import type { Passage } from './touching-steps.js';

const maxDiagrams = 2;
const maxOtherOrders = 3;

interface Subject {
  readonly example: Example;
  readonly attempts: readonly Attempt[];
  readonly stored: readonly StoredOrder[];
  readonly promotions: readonly Promotion[];
}

/** Tells what the customer of an example has seen, what the books say, and which messages its orders have caused. */
export async function tellCase(
  scene: Scene,
  example: Example,
): Promise<Omit<CustomerCase, 'variant' | 'round'>> {
  const { kind, request, orderId } = example;
  if (kind === 'wrong-answer' && scene.testimony !== undefined) return tellTestimony(scene, scene.testimony);
  const staleRead = kind === 'stale-read' ? scene.seen.ownReads?.example : undefined;
  const purchase = staleRead ? purchaseOfStaleRead(staleRead) : request && purchaseOfRequest(scene, request);
  const attempts = purchase?.attempts ?? [];
  const stored = await readOrders(scene, purchase, orderId);
  // A later failover can still lose or damage an order, but cannot change an answer.
  const isAboutAnswer = kind.endsWith('-request') || kind === 'stale-read' || kind === 'double-charge';
  const untilMs = isAboutAnswer ? (attempts.at(-1)?.endedAtMs ?? Infinity) : Infinity;
  const drawn = stored?.filter(({ id }) => id === (orderId ?? id)).slice(0, maxDiagrams) ?? [];
  const eventsOfOrders = await Promise.all(drawn.map(({ id }) => readEvents(scene, id)));
  const promotions = await readPromotions(scene);
  const subject = { example, attempts, stored: stored ?? [], promotions };
  const facts = await gatherFacts(scene, passageOf(scene, subject, eventsOfOrders.flat()));
  const { marks } = facts;
  const story = [
    ...marks.map(tellStep),
    ...tellPromotions(promotions, untilMs),
    ...(purchase === undefined ? [] : await tellPurchase(scene, purchase, tell.order)),
  ];
  const isSuspected = kind === 'broken-invariant';
  for (const other of isSuspected && request ? listOverlapping(scene, request).slice(0, maxOtherOrders) : [])
    story.push(...(await tellPurchase(scene, purchaseOfRequest(scene, other), tell.otherOrder)));
  const orders: CaseOrder[] = [];
  for (const { id, key } of drawn)
    orders.push(
      await traceOrder(
        scene,
        id,
        attempts.filter((one) => key === undefined || (one.key ?? key) === key),
        marks,
      ),
    );
  const unnamed = isSuspected ? scene.violated : [];
  return {
    kind,
    title: titleOf(example, stored ?? []),
    cause: tellCause(listCauses(scene, subject, facts)),
    story: inOrderOfTime(story),
    books: [
      ...(await describeBooks(scene, purchase, stored)),
      ...drawn.flatMap(({ id }, index) => describeRecord(id, eventsOfOrders[index] ?? [])),
      ...unnamed.map(({ name, actual }) => tell.isBroken(nameInvariant(name), actual)),
    ],
    orders,
  };
}

function passageOf(scene: Scene, subject: Subject, events: readonly ProtocolEvent[]): Passage {
  const {
    example: { kind },
    attempts,
    stored,
    promotions,
  } = subject;
  const { fromMs, toMs } = spanOf(scene, attempts, events);
  const sources =
    kind === 'stale-read' ? scene.seen.ownReads?.example?.answer.headers?.get('x-read-from') : undefined;
  // Until a failover has lost an order's work, the faults that lead to the failover touch the order.
  const canLose = kind === 'lost-order' || kind === 'damaged-order';
  const loss = canLose ? promotions.find(({ isLossy, atMs }) => isLossy && atMs >= fromMs) : undefined;
  return {
    fromMs,
    toMs: Math.max(toMs, loss?.atMs ?? 0),
    events,
    servers: [...serversOf(attempts), ...(sources?.split(', ') ?? [])],
    isOrder: stored.length > 0 || attempts.some(({ key }) => key !== undefined),
    hasSuffered:
      ['lost-order', 'half-done-order', 'slow-request', 'failed-request'].includes(kind) ||
      loss !== undefined ||
      findLongestWait(events) !== undefined ||
      attempts.some(({ request, outcome }) => request !== 'look-up' && outcome !== 'success'),
  };
}

/** Each kind of case has its own question: which keys, which instance, which failover, which copy of the data. */
function listCauses(
  scene: Scene,
  { example, attempts, stored, promotions }: Subject,
  facts: CaseFacts,
): Words[] {
  const { kind, request, orderId = '' } = example;
  const order = stored.find(({ id }) => id === orderId)?.order;
  const found = typeof order === 'object' ? order : undefined;
  switch (kind) {
    case 'double-charge':
      return tellDoubleCharge(stored, attempts);
    case 'lost-order': {
      if (found?.code === 'undone-by-repair') return [tell.repairUndid];
      const loss = findLoss(promotions, facts.passage.fromMs, 'order');
      if (loss !== undefined) return [tellLoss(loss, facts.passage.fromMs)];
      const move = facts.marks.find(({ verb }) => verb === 'evolve');
      return serversOf(attempts.slice(-1))
        .map(facts.withVersion)
        .map((who) => (move ? tell.leftBehind(who, tell.quoted(labelOf(move))) : tell.confirmedBy(who)));
    }
    case 'damaged-order': {
      const broken = scene.violated.filter((invariant) => namesOrder(invariant, orderId));
      if (found?.status !== 'PENDING')
        return [...tellFaults(facts), ...tellDamage(facts, order, broken, promotions)];
      return [...tellFaults(facts), tell.abandoned(found.protocol)];
    }
    case 'half-done-order':
      return [...tellFaults(facts), ...(found ? [tell.abandoned(found.protocol)] : [])];
    case 'broken-invariant':
      return tellSuspectedUndo(facts, scene.violated);
    case 'stale-read': {
      const read = scene.seen.ownReads?.example;
      return [...(read ? tellStaleRead(read) : []), ...tellFaults(facts)];
    }
    default:
      return request ? tellRequest(facts, request, scene.seen.load.requests) : [];
  }
}

function titleOf({ kind, request, orderId }: Example, stored: readonly StoredOrder[]): Words {
  const confirmedMinor = ({ order }: StoredOrder): number | undefined =>
    typeof order === 'object' && order.status === 'CONFIRMED' ? (order.totalMinor ?? 0) : undefined;
  switch (kind) {
    case 'double-charge': {
      const totals = stored.flatMap((one) => confirmedMinor(one) ?? []);
      return totals.length < 2
        ? tell.chargedTwice
        : tell.chargedAgain(totals.length, formatMoney(totals.reduce((sum, total) => sum + total, 0)));
    }
    case 'damaged-order': {
      const damaged = stored.find(({ id }) => id === orderId);
      if (damaged?.ledger === undefined || damaged.order === undefined) return tell.damaged;
      const [paidMinor, owedMinor] = [damaged.ledger.debit - damaged.ledger.refund, confirmedMinor(damaged)];
      if (paidMinor === (owedMinor ?? 0)) return tell.damaged;
      return owedMinor === undefined
        ? tell.paidUnconfirmed(formatMoney(paidMinor))
        : tell.paidOtherSum(formatMoney(owedMinor), formatMoney(paidMinor));
    }
    case 'failed-request':
      return request?.outcome === 'success' ? tell.retried((request.earlier?.length ?? 0) + 1) : tell.failed;
    case 'slow-request':
      return tell.slow(formatFigure((request?.doneMs ?? 0) - (request?.dueMs ?? 0), 'ms'));
    default:
      return {
        'lost-order': tell.lost,
        'half-done-order': tell.halfDone,
        'broken-invariant': tell.suspected,
        'stale-read': tell.stale,
        'wrong-answer': tell.wrongAnswer,
      }[kind];
  }
}
