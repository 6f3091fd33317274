import type { JSX } from 'preact';
import { useEffect } from 'preact/hooks';
import { useSignal } from '@preact/signals';
import type { Outcome } from '#contract/console/attempt-outcome.js';
import { OutcomeMark } from '../parts/outcome-mark.js';
import { duration, money } from '../shell/language.js';
import { Link } from '../shell/link.js';
import { describeProblem } from '../shell/problem-texts.js';
import { products } from './basket.js';
import type { PageOrder } from './orders.js';
import { productName, rejections, texts } from './texts.js';

const tickMs = 100;
/** Enough to see which cards belong to one order. */
const shownKeyLength = 4;

/** Explains the three outcomes before the first order. */
export function ExplanationCard({ outcome }: { readonly outcome: Outcome }) {
  const t = texts();
  return (
    <article class={`card explanation ${outcome}`}>
      <h2>
        {t[outcome]} <OutcomeMark outcome={outcome} />
      </h2>
      <p>{t.explanations[outcome]}</p>
    </article>
  );
}

/** The cards of an order, the newest first. A timeout stays beside the outcome that a retry has found. */
export function cardsOf(order: PageOrder): JSX.Element[] {
  const { key, timeout, outcome } = order;
  const current = <OrderCard key={`${key} ${outcome === 'timeout' ? 1 : 0}`} order={order} />;
  if (timeout === undefined || outcome === 'timeout') return [current];
  const earlier = { ...order, outcome: 'timeout', last: timeout, settledAfterMs: timeout.afterMs } as const;
  return [current, <OrderCard key={`${key} 1`} order={earlier} />];
}

function OrderCard({ order }: { readonly order: PageOrder }) {
  const t = texts();
  const { key, outcome, last, orderId, timeout, attempts, retry } = order;
  return (
    <article class={`card ${outcome ?? 'sending'}`} data-outcome={outcome ?? 'sending'} data-key={key}>
      <h2>
        {outcome === undefined ? t.sending : t[outcome]}{' '}
        {outcome !== undefined && <OutcomeMark outcome={outcome} />}
      </h2>
      <p class="status">
        {last?.status ?? (outcome === undefined ? '…' : '—')}{' '}
        <small>{t.key(key.slice(0, shownKeyLength))}</small>
      </p>
      <p>
        {describe(order)}
        {timeout !== undefined && outcome !== 'timeout' && <b> {t.resolved(attempts)}</b>}
      </p>
      <footer>
        {retry === undefined ? (
          <>
            <Elapsed order={order} />
            {last?.servedBy !== undefined && <span class="muted">{last.servedBy}</span>}
            {orderId !== undefined && <Link to={`/orders/${orderId}`}>{t.showTransaction} ▸</Link>}
          </>
        ) : (
          <button type="button" class="primary" onClick={retry}>
            {t.retry}
          </button>
        )}
      </footer>
    </article>
  );
}

function describe({ outcome, last, items, problem, retry, settledAfterMs }: PageOrder): string {
  const t = texts();
  if (problem !== undefined) return describeProblem(problem);
  if (outcome === undefined) return t.waiting;
  if (outcome === 'timeout')
    return settledAfterMs !== undefined ? t.wasUnknown : retry === undefined ? t.retrying : t.unknown;
  if (outcome === 'success') return t.confirmed(describeItems(items), money(last?.totalMinor ?? 0));
  if (last?.ended === 'unreachable') return t.unreachable;
  const code = last?.code ?? '';
  return rejections()[code] ?? t.rejected(code);
}

function describeItems(items: PageOrder['items']): string {
  return items
    .map(({ sku, quantity }) => {
      const product = products.value.find((one) => one.sku === sku);
      return `${quantity} × ${product === undefined ? sku : productName(product)}`;
    })
    .join(', ');
}

/** Time until the outcome was known. It runs while it is not. */
function Elapsed({ order: { startedAtMs, settledAfterMs, outcome } }: { readonly order: PageOrder }) {
  const nowMs = useSignal(performance.now());
  const isOpen = settledAfterMs === undefined && outcome !== 'failure';
  useEffect(() => {
    if (!isOpen) return undefined;
    const timer = setInterval(() => (nowMs.value = performance.now()), tickMs);
    return () => clearInterval(timer);
  }, [isOpen]);
  // The cards are read out when they change, and not with each tick.
  return <time aria-live="off">{duration(settledAfterMs ?? Math.max(0, nowMs.value - startedAtMs))}</time>;
}
