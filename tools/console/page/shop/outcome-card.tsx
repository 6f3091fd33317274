import type { JSX } from 'preact';
import { useEffect } from 'preact/hooks';
import { useSignal } from '@preact/signals';
import type { Outcome } from '#contract/console/attempt-outcome.js';
import { OutcomeMark } from '../parts/outcome-mark.js';
import { duration, money, timeOfDay } from '../shell/language.js';
import { Link } from '../shell/link.js';
import { products } from './basket.js';
import { exampleOf } from './examples.js';
import { reasonOfFailure } from './failure-reason.js';
import { OrderEffects } from './order-effects.js';
import { counts, orders, type PageOrder } from './orders.js';
import { singleClick } from './single-click.js';
import { productName, texts } from './texts.js';

const tickMs = 100;
/** A new purchase takes the place of the retry, where an impatient visitor may be about to click again. */
const restAfterRetryMs = 2_000;

/** Explains one outcome, shows the latest order that had it, and has a button that causes it. */
export function OutcomeCard({ outcome }: { readonly outcome: Outcome }): JSX.Element {
  const t = texts();
  const own = orders.value.filter((one) => belongsTo(outcome, one));
  // A later order must not hide the button of an order that waits for its retry.
  const order = own.find(({ retry }) => retry !== undefined) ?? own[0];
  const example = exampleOf(outcome);
  const isSending = order !== undefined && order.outcome === undefined;
  const retry = outcome === 'timeout' ? order?.retry : undefined;
  const isOpen = retry === undefined && (isSending || order?.outcome === 'timeout');
  const isResting = useSignal(false);
  const retryAndRest = (): void => {
    retry?.();
    isResting.value = true;
    setTimeout(() => (isResting.value = false), restAfterRetryMs);
  };
  return (
    <article
      class={`card ${outcome}`}
      data-outcome={isSending ? 'sending' : order && outcome}
      data-key={order?.key}
    >
      <h2>
        <OutcomeMark outcome={outcome} /> {t[outcome]}{' '}
        <b data-count={outcome} title={t.outcomes}>
          {counts.value[outcome]}
        </b>
      </h2>
      <p class="explanation">{t.explanations[outcome]}</p>
      <div class="order-result" aria-live="polite">
        {order === undefined ? (
          <p class="muted">{t.hints[example.name]}</p>
        ) : (
          <Result order={order} isTimeout={outcome === 'timeout'} />
        )}
      </div>
      {/* The retry must not pass its focus to the button of a new purchase, which a second Enter would press. */}
      <button
        key={retry === undefined ? 'purchase' : 'retry'}
        type="button"
        disabled={example.isDisabled || isOpen || isResting.value}
        onClick={singleClick(retry === undefined ? example.place : retryAndRest)}
      >
        {retry === undefined ? t.examples[example.name] : t.retry}
      </button>
    </article>
  );
}

/**
 * An order waits for its first response in the card of its expected outcome. After a timeout it stays in that card, and
 * also appears in the card of the outcome that a retry has found. A recorded order never replaces a real outcome.
 */
function belongsTo(card: Outcome, { outcome, expected, timeout, recording }: PageOrder): boolean {
  if (card === 'timeout' && timeout !== undefined) return true;
  return outcome === undefined ? card === expected : card === outcome && recording === undefined;
}

function Result({ order, isTimeout }: { readonly order: PageOrder; readonly isTimeout: boolean }) {
  const t = texts();
  const { outcome, orderId, timeout, attempts, recording } = order;
  const attempt = isTimeout ? timeout : order.last;
  const isResolved = timeout !== undefined && outcome !== 'timeout';
  const messages = recording === undefined ? `/orders/${orderId}` : `/orders?recording=${recording.name}`;
  return (
    <>
      <p>
        {recording !== undefined && <b class="recorded-label">{t.recorded}</b>}{' '}
        {isTimeout && isResolved ? t.found(outcome === 'success') : describe(order)}{' '}
        {isResolved && <b>{t.resolved(attempts)}</b>} {order.last?.isFaultIdle && <b>{t.faultIdle}</b>}
      </p>
      {orderId !== undefined && recording === undefined && !(isTimeout && isResolved) && (
        <div class="branches">
          <OrderEffects key={orderId} gid={orderId} heading={isTimeout ? t.unseen : undefined} />
        </div>
      )}
      <footer>
        {attempt?.status !== undefined && (
          <span class="status" title={attempt.code}>
            HTTP {attempt.status}
          </span>
        )}
        <Elapsed order={order} endMs={isTimeout && timeout ? timeout.afterMs : order.settledAfterMs} />
        {orderId !== undefined && <Link to={messages}>{t.showTransaction} ▸</Link>}
      </footer>
    </>
  );
}

function describe(order: PageOrder): string {
  const { outcome, last, items, retry, startedAtMs } = order;
  const t = texts();
  if (outcome === undefined) return t.waiting;
  if (outcome === 'timeout') return retry === undefined ? t.retrying : t.unknown;
  if (outcome === 'success') return t.confirmed(describeItems(items), money(last?.totalMinor ?? 0));
  // The reason of a failure may have ended since.
  return `${timeOfDay(performance.timeOrigin + startedAtMs)} · ${reasonOfFailure(order)}`;
}

function describeItems(items: PageOrder['items']): string {
  return items
    .map(({ sku, quantity }) => {
      const product = products.value.find((one) => one.sku === sku);
      return `${quantity} × ${product === undefined ? sku : productName(product)}`;
    })
    .join(', ');
}

/** The time that the customer has waited. It keeps running until `endMs` is known. */
function Elapsed({ order, endMs }: { readonly order: PageOrder; readonly endMs: number | undefined }) {
  const nowMs = useSignal(performance.now());
  const isOpen = endMs === undefined;
  useEffect(() => {
    if (!isOpen) return undefined;
    const timer = setInterval(() => (nowMs.value = performance.now()), tickMs);
    return () => clearInterval(timer);
  }, [isOpen]);
  // The cards are read out when they change, and not with each tick.
  return <time aria-live="off">{duration(endMs ?? Math.max(0, nowMs.value - order.startedAtMs))}</time>;
}
