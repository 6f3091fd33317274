import { Failure } from '#client/failure.js';
import { printJson } from './options.js';
import type { CustomerSession, NewOrder, NewTransfer, PlacedOrder } from '#client/customer-session.js';
import { describeIdleFaults, describeTracedOrder } from '#labs/shared/traced-order/describe-traced-order.js';
import { describeOrder, summarizeInvariantsOf } from '#rendering/describe-verdict.js';
import type { WrittenFault } from '#labs/shared/traced-order/fault-syntax.js';
import { summarizeEffects } from '#protocols/trace/effect-words.js';
import { effectsOf } from '#protocols/trace/effects.js';
import { holdsOf } from '#protocols/trace/measure.js';
import { traceOrder } from '#labs/shared/traced-order/trace-order.js';
import { withCleanup } from '#shop-access/cleanup.js';
import type { ControlClient } from '#client/control-client.js';
import { describeTraceStep } from '#labs/shared/texts/trace-steps.js';
import { readErrorsOf } from './reports/failing-branches.js';
import { hasColour } from './status-line.js';
import { stateArgument } from '#launcher/state/state-folder.js';

interface ExplainOptions {
  readonly state: string;
  readonly json?: true;
  readonly explain: boolean;
  readonly faults: readonly WrittenFault[];
  /** Time to live of faults that act repeatedly. */
  readonly faultTtl: number;
}

/** Places one order or transfer under faults; with `explain`, draws its events. */
export async function explainOrder(
  parts: { readonly control: ControlClient; readonly customer: CustomerSession },
  request: NewOrder | NewTransfer,
  { json, explain, faults, faultTtl, state }: ExplainOptions,
): Promise<void> {
  const noun = 'items' in request ? 'order' : 'transfer';
  const performed = await withCleanup((cleanup) => {
    const defer = cleanup.defer.bind(cleanup);
    const emit = (step: Parameters<typeof describeTraceStep>[0]): void =>
      progress(describeTraceStep(step, noun));
    return traceOrder({ ...parts, defer, emit }, request, { faults, faultTtlMs: faultTtl });
  });
  const { order, transaction, verdict, idleFaults } = performed;
  if (explain && transaction === undefined && !json) {
    throw new Failure(`No ${noun} was recorded, so there are no events to draw: ${describeOrder(order)}`);
  }
  const errors = await readErrorsOf(parts.control, transaction);
  const effects = transaction && effectsOf(transaction, noun === 'order');
  if (json) {
    const { events = [], log = [] } = transaction ?? {};
    printJson({
      [noun]: order,
      ...(explain && { events, log, holds: holdsOf(events) }),
      effects: effects?.branches ?? [],
      idleFaults,
      verdict,
      failingBranches: errors.branches,
    });
  } else if (explain) {
    process.stdout.write(describeTracedOrder(performed, hasColour(), noun, stateArgument(state)));
  } else {
    const lines = [
      describeOrder(order),
      ...(effects === undefined ? [] : summarizeEffects(effects)),
      ...describeIdleFaults(idleFaults, noun),
      ...summarizeInvariantsOf(order.id, verdict, errors.lines.length > 0),
    ];
    process.stdout.write(`${lines.join('\n')}\n`);
  }
  if (!json) for (const line of errors.lines) process.stdout.write(`${line}\n`);
  process.exitCode = hasFailed(order) || !verdict.ok ? 1 : 0;
}

function hasFailed({ outcome }: PlacedOrder): boolean {
  return outcome === 'UNKNOWN' || outcome === 'FAILED';
}

/** Prints the progress to stderr, so that stdout contains the result only. */
export function progress(text: string): void {
  process.stderr.write(`… ${text}\n`);
}
