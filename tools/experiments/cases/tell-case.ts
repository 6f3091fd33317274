import type { CaseOrder, CustomerCase } from '#contract/console/customer-case.js';
import { formatFigure } from '#rendering/figure-text.js';
import { formatMoney } from '#rendering/money.js';
import type { Words } from '../phrases.js';
import type { Scene } from '../trial/scene.js';
import { describeBooks, nameInvariant, readOrders, type StoredOrder } from './case-books.js';
import { selectTouching, tellCause } from './case-cause.js';
import { readEvents, traceOrder } from './case-diagram.js';
import { tell } from './case-phrases.js';
import { listOverlapping, type Example } from './find-example.js';
import { purchaseOfRequest, purchaseOfStaleRead } from './purchase.js';
import { inOrderOfTime, nearestSteps, tellPromotions, tellPurchase, tellStep } from './story.js';
import { tellTestimony } from './tell-testimony.js';

const maxDiagrams = 2;
const maxOtherOrders = 3;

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
  // A later fault can still lose or damage an order, but cannot change an answer.
  const isAboutAnswer = kind.endsWith('-request') || kind === 'stale-read' || kind === 'double-charge';
  const untilMs = isAboutAnswer ? (attempts.at(-1)?.endedAtMs ?? Infinity) : Infinity;
  const drawn = stored?.filter(({ id }) => id === (orderId ?? id)).slice(0, maxDiagrams) ?? [];
  const events = (await Promise.all(drawn.map(({ id }) => readEvents(scene, id)))).flat();
  const marks = selectTouching(nearestSteps(scene, attempts[0]?.sentAtMs ?? 0, untilMs), events);
  const story = [
    ...marks.map(tellStep),
    ...(await tellPromotions(scene, untilMs)),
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
    cause: tellCause(marks, events),
    story: inOrderOfTime(story),
    books: [
      ...(await describeBooks(scene, purchase, stored)),
      ...unnamed.map(({ name, actual }) => tell.isBroken(nameInvariant(name), actual)),
    ],
    orders,
  };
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
