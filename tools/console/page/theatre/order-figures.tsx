import { useEffect } from 'preact/hooks';
import type { Outcome } from '#contract/console/attempt-outcome.js';
import { timeoutOf } from '#protocols/trace/customer.js';
import { unrest, type Unrest } from '#protocols/trace/unrest.js';
import { OutcomeMark } from '../parts/outcome-mark.js';
import { useInvariantCheck } from '../shell/invariants.js';
import { duration, language } from '../shell/language.js';
import { OrderEffects } from '../shop/order-effects.js';
import { pauseMs } from './follow-order.js';
import { figuresOf } from './figures.js';
import { describeFault } from './order-fault.js';
import type { ShownOrder } from './shown-order.js';
import { protocols, texts } from './texts.js';

const outcomes: Readonly<Record<string, Outcome | undefined>> = { committed: 'success', aborted: 'failure' };

interface OrderFiguresProps {
  readonly order: ShownOrder;
  readonly isBeside: boolean;
  /** True names the order's fault, or says that it had none. */
  readonly showsFault: boolean;
}

/** Outcome, time and cost of an order. */
export function OrderFigures({ order, isBeside, showsFault }: OrderFiguresProps) {
  const t = texts();
  const { outcomeAfterMs, heldMs, isReservation, messages } = figuresOf(order.events);
  const { protocol = '' } = order;
  const outcome = outcomes[order.outcome ?? ''] ?? 'timeout';
  const words = { success: t.committed, failure: t.aborted, timeout: t.open };
  return (
    <ul class="order-figures">
      <li>
        <OutcomeMark outcome={outcome} /> <b>{t.result(protocols()[protocol] ?? protocol, words[outcome])}</b>
      </li>
      {order.missing !== undefined && (
        <li class="branches">
          <OrderEffects key={order.gid} gid={order.gid} />
        </li>
      )}
      {showsFault && order.placed && <li class="fault">{describeFault(order.placed, order.events)}</li>}
      {order.isRecorded && <li>{t.recorded(dateOf(order))}</li>}
      {/* The summary of a timeout says how long the customer waited for the first response. */}
      {timeoutOf(order.events) ? (
        isBeside && order.waitedMs !== undefined && <li>{t.known(duration(order.waitedMs))}</li>
      ) : order.waitedMs !== undefined ? (
        <li>{t.waited(duration(order.waitedMs))}</li>
      ) : (
        outcomeAfterMs !== undefined && <li>{t.known(duration(outcomeAfterMs))}</li>
      )}
      {heldMs > 0 && <li>{(isReservation ? t.reserved : t.held)(duration(heldMs))}</li>}
      {isBeside && <li>{t.messages(messages)}</li>}
    </ul>
  );
}

/** Date and time of the first event. */
export function dateOf({ events }: ShownOrder): string {
  const atMs = Math.min(...events.map(({ atUs }) => atUs)) / 1_000;
  const locale = { en: 'en-GB', zh: 'zh-CN' }[language.value];
  return new Intl.DateTimeFormat(locale, { dateStyle: 'medium', timeStyle: 'short' }).format(atMs);
}

/** The next event that the page waits for. */
export function OpenOrder({ orders }: { readonly orders: readonly ShownOrder[] }) {
  const t = texts();
  const waits = orders.map(({ events, missing }) => unrest(events, pauseMs, Date.now() * 1_000, missing));
  const wait = waits.find((one) => one !== undefined);
  return <span class="verdict live">{wait === undefined ? t.live : describeWait(wait)}</span>;
}

function describeWait(wait: Unrest): string {
  const t = texts();
  switch (wait.code) {
    case 'wait-for-end':
      return t.waitForEnd;
    case 'wait-for-processes':
      return t.waitFor(wait.processes.join(', '));
    case 'wait-for-branches':
      return t.waitFor(wait.services.join(', '));
    case 'wait-for-resume':
      return t.waitFor(wait.process);
  }
}

/** Checked once for each settled order: money and stock add up, or one of these orders breaks an invariant. */
export function Verdict({ orders }: { readonly orders: readonly ShownOrder[] }) {
  const t = texts();
  const gids = orders.map(({ gid }) => gid);
  const { run, result } = useInvariantCheck(gids.join(), gids);
  useEffect(run, [gids.join()]);
  if (result?.state === 'hold') return <span class="verdict">✓ {t.invariantsHold(result.count)}</span>;
  if (result?.state !== 'broken') return <span class="verdict muted">{result?.text ?? t.checking}</span>;
  const guilty = orders.filter(({ gid }) => orders.length > 1 && result.gids.includes(gid));
  return (
    <strong class="verdict" role="alert">
      ✗ {guilty.map(({ protocol = '' }) => `${protocols()[protocol] ?? protocol} · `)}
      {result.text}
    </strong>
  );
}
