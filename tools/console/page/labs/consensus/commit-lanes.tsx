import type { ProtocolEvent } from '#protocols/trace/protocol-event.js';
import { waitsOf } from '#protocols/trace/measure.js';
import { patienceMs } from '#simulator/commit/customer.js';
import { commitUntilMs } from '#simulator/commit/scenarios.js';
import type { Outcome } from '#contract/console/attempt-outcome.js';
import { OutcomeMark } from '../../parts/outcome-mark.js';
import type { Choice } from './simulation.js';
import { memberName } from './member-name.js';
import { heldKindOf, runChoice } from './run-choice.js';

interface Span {
  readonly kind: 'locked' | 'reserved' | 'down' | 'waits' | 'unknown';
  readonly fromMs: number;
  readonly toMs: number;
}

interface Lane {
  readonly name: string;
  readonly spans: readonly Span[];
  /** The customer's outcome. */
  readonly end?: { readonly atMs: number; readonly outcome: Outcome };
}

/** The whole simulation below the time: who waits, who holds locks, and who is down. */
export function CommitLanes({ choice }: { readonly choice: Choice }) {
  const share = (ms: number): string => `${(100 * ms) / commitUntilMs}%`;
  return (
    <>
      {lanesOf(choice).map(({ name, spans, end }) => (
        <div key={name} class="simulation-lane" aria-hidden="true">
          <span>{memberName(name)}</span>
          <span class="spans">
            {spans.map(({ kind, fromMs, toMs }) => (
              <i
                key={`${kind} ${fromMs}`}
                class={kind}
                style={{ left: share(fromMs), width: share(toMs - fromMs) }}
              />
            ))}
            {end !== undefined && (
              <b style={{ left: share(end.atMs) }}>
                <OutcomeMark outcome={end.outcome} />
              </b>
            )}
          </span>
        </div>
      ))}
    </>
  );
}

function lanesOf(choice: Choice): Lane[] {
  const { protocol, group } = runChoice(choice);
  const waits = waitsOf(group.events);
  return [...group.states.keys()].map((name) => {
    const own = group.events.filter(({ process }) => process === name);
    if (name === 'customer') return customerLane(own);
    const held = waits
      .filter(({ service }) => service === name)
      .map(({ from, until }): Span => ({
        kind: heldKindOf(protocol),
        fromMs: from.atUs / 1_000,
        toMs: until === undefined ? commitUntilMs : until.atUs / 1_000,
      }));
    return { name, spans: [...held, ...downOf(own)] };
  });
}

function downOf(events: readonly ProtocolEvent[]): Span[] {
  return events
    .filter(({ what }) => what.kind === 'crashed')
    .map(({ atUs }) => {
      const start = events.find((event) => event.what.kind === 'restarted' && event.atUs > atUs);
      return { kind: 'down', fromMs: atUs / 1_000, toMs: (start?.atUs ?? commitUntilMs * 1_000) / 1_000 };
    });
}

function customerLane(events: readonly ProtocolEvent[]): Lane {
  const answer = events.find(({ what }) => what.kind === 'received');
  const endMs = answer === undefined ? commitUntilMs : answer.atUs / 1_000;
  const spans: Span[] = [{ kind: 'waits', fromMs: 0, toMs: Math.min(endMs, patienceMs) }];
  if (endMs > patienceMs) spans.push({ kind: 'unknown', fromMs: patienceMs, toMs: endMs });
  if (answer?.what.kind !== 'received') return { name: 'customer', spans };
  const outcome = answer.what.message === 'committed' ? 'success' : 'failure';
  return { name: 'customer', spans, end: { atMs: endMs, outcome } };
}
