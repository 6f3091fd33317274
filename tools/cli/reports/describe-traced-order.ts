import type { WrittenFault } from '#labs/commit/fault-syntax.js';
import { isForAll, type TracedOrder } from '#labs/commit/trace-order.js';
import { holdsOf } from '#protocols/trace/measure.js';
import { drawDiagram } from '#protocols/trace/diagram/diagram.js';
import {
  describeDivergence,
  describeHolds,
  describeMissing,
  describeOrder,
  summarizeInvariants,
} from './describe-verdict.js';

/** The diagram, the outcome, the time in doubt, and the invariants. */
export function describeTracedOrder(
  { order, transaction, verdict }: TracedOrder,
  faults: readonly WrittenFault[],
  colour: boolean,
  noun: 'order' | 'transfer' = 'order',
): string {
  const events = transaction?.events ?? [];
  const idle = faults.filter(
    (fault) =>
      !isForAll(fault) && !events.some(({ what }) => what.kind === 'fault' && what.point === fault.point),
  );
  const lines = [
    drawDiagram(events, { colour }),
    describeOrder(order),
    describeHolds(holdsOf(events)),
    ...idle.map(({ point }) => `the fault at ${point} never acted: this ${noun} did not reach it`),
    ...describeDivergence(order.id, events),
    ...describeMissing(transaction?.missing ?? []),
    ...summarizeInvariants(verdict),
  ];
  return `${lines.join('\n')}\n`;
}
