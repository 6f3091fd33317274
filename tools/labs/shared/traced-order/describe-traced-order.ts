import type { TracedOrder } from './trace-order.js';
import { timeoutOf, withCustomer } from '#protocols/trace/customer.js';
import { describeTimeout } from '#protocols/trace/diagram/describe-timeout.js';
import { summarizeEffects } from '#protocols/trace/effect-words.js';
import { effectsOf } from '#protocols/trace/effects.js';
import { failingServices } from '#protocols/trace/failing-services.js';
import { holdsOf } from '#protocols/trace/measure.js';
import { drawDiagram } from '#protocols/trace/diagram/diagram.js';
import {
  describeDivergence,
  describeHolds,
  describeMissing,
  describeOrder,
  summarizeInvariantsOf,
  whole,
} from '#rendering/describe-verdict.js';
import { addStateToCommands } from '#input/state-in-commands.js';

/** The diagram, the outcome, the effect of each branch, the time in doubt, and the invariants. */
export function describeTracedOrder(
  { order, transaction, verdict, calls, idleFaults }: TracedOrder,
  colour: boolean,
  noun: 'order' | 'transfer' = 'order',
  stateArgument = '',
): string {
  const events = transaction?.events ?? [];
  const drawn = withCustomer(events, calls);
  const timeout = timeoutOf(drawn);
  const lines = [
    drawDiagram(drawn, { colour }),
    ...(timeout ? [...describeTimeout(timeout, (ms) => `${whole(ms)} ms`, noun), ''] : []),
    describeOrder(order),
    ...summarizeEffects(effectsOf(transaction ?? { events }, noun === 'order')),
    ...describeIdleFaults(idleFaults, noun),
    describeHolds(holdsOf(events)),
    ...describeDivergence(order.id, events).map((hint) => addStateToCommands(hint, stateArgument)),
    ...describeMissing(transaction?.missing ?? []),
    ...summarizeInvariantsOf(order.id, verdict, failingServices(events).length > 0),
  ];
  return `${lines.join('\n')}\n`;
}

/** Without these lines, the outcome would look like proof that the protocol survives the faults. */
export function describeIdleFaults(idleFaults: readonly string[], noun: 'order' | 'transfer'): string[] {
  return idleFaults.map(
    (fault) =>
      `! the fault ${fault} never acted: this ${noun} did not reach it. Its protocol may have no such step.`,
  );
}
