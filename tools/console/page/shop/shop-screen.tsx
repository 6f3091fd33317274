import { useEffect } from 'preact/hooks';
import { orderCauses } from '#contract/console/order-causes.js';
import { holdPage, useCue } from '../present/use-cue.js';
import { parameter, setParameters } from '../shell/address.js';
import { useInvariantCheck } from '../shell/invariants.js';
import { money } from '../shell/language.js';
import { Link } from '../shell/link.js';
import { availability, canOrder, shop } from '../shell/live.js';
import { isOperator } from '../shell/session.js';
import { items, loadProducts, products, totalMinor } from './basket.js';
import { chosenProtocol, offeredProtocols } from './examples.js';
import { findOpenKey } from './open-orders.js';
import { counts, orders, placeOrder } from './orders.js';
import { OutcomeCard } from './outcome-card.js';
import { ProductTile } from './product-tile.js';
import { singleClick } from './single-click.js';
import { causes, texts } from './texts.js';
import { RecordedCheckout } from '../shell/exported-parts.js';
import { isExported } from '../shell/exported.js';

const manyOrders = 20;
/** Many orders can settle at once. Their products are then loaded together. */
const restMs = 300;
/** Other customers buy too, and the cache can show a purchase late. */
const refreshMs = 3_000;
/** Of the orders that break an invariant. */
const maxNamedOrders = 3;
/** The end of an id is random, and its beginning is a time. */
const shortIdLength = 6;
const outcomes = ['success', 'failure', 'timeout'] as const;

export function Screen() {
  const running = shop.value;
  const settled = counts.value.success + counts.value.failure;
  useEffect(() => {
    if (running?.stage === undefined && !isExported) return undefined;
    const load = (): void => void loadProducts().catch(() => undefined);
    const refresh = (): void => {
      if (!document.hidden && !isExported && availability.peek()?.pages !== 'no') load();
    };
    const timer = setTimeout(load, settled === 0 ? 0 : restMs);
    const refreshing = setInterval(refresh, refreshMs);
    return () => {
      clearTimeout(timer);
      clearInterval(refreshing);
    };
  }, [running, settled]);
  // After the purchase, the remote control waits for its response, and presses the retry that a speaker has held back.
  const [latest] = orders.value;
  const retry = parameter('retry') === 'manual' && (latest?.retry ?? false);
  const isSending = latest !== undefined && latest.outcome === undefined;
  useCue(parameter('press') === undefined && (isSending ? holdPage : retry));
  return (
    <div class="shop">
      <h1>{texts().heading}</h1>
      <section class="shelf">
        {products.value.length === 0 && <p class="muted">{texts().loading}</p>}
        {products.value.map((product) => (
          <ProductTile key={product.sku} product={product} />
        ))}
      </section>
      {isExported ? (
        <section class="checkout">
          <RecordedCheckout />
        </section>
      ) : (
        <Checkout />
      )}
      <section class="cards">
        {outcomes.map((outcome) => (
          <OutcomeCard key={outcome} outcome={outcome} />
        ))}
      </section>
      <footer>
        <ul class="onward">
          {Object.entries(texts().onward).map(([address, [reader, link]]) => (
            <li key={address}>
              <b>{reader}</b>{' '}
              <Link to={address === '/load' && !isOperator.value ? '/load?recording' : address}>
                {link} ▸
              </Link>
            </li>
          ))}
        </ul>
        <Summary />
      </footer>
    </div>
  );
}

function Checkout() {
  const t = texts();
  const hasCoordinator = shop.value?.stage === 10;
  const possible = orderCauses.filter((one) => one === 'pause' || hasCoordinator);
  const protocol = chosenProtocol();
  const cause = possible.find((one) => isOperator.value && one === parameter('fault'));
  const buy = (count: number): void => {
    placeOrder(
      { items: items.value, protocol, cause, isRetriedByHand: parameter('retry') === 'manual' },
      count,
    );
    // The fault was for this order only.
    setParameters({ fault: undefined, press: undefined });
  };
  const isEmpty = items.value.length === 0 || !canOrder.value;
  const openKey = findOpenKey({ items: items.value, protocol, cause });
  const isUnknown = orders.value.some(({ key, outcome }) => key === openKey && outcome === 'timeout');
  useCue(parameter('press') === 'buy' && !isEmpty && (() => buy(1)));
  return (
    <section class="checkout">
      {hasCoordinator && (
        <label>
          {t.protocol}
          <select
            value={protocol ?? ''}
            onChange={(event) => setParameters({ protocol: event.currentTarget.value || undefined })}
          >
            <option value="">{t.standardProtocol}</option>
            {offeredProtocols().map((name) => (
              <option key={name}>{name}</option>
            ))}
          </select>
        </label>
      )}
      <label title={isOperator.value ? undefined : t.operatorOnly}>
        {t.next}
        <select
          value={cause ?? ''}
          disabled={!isOperator.value}
          onChange={(event) => setParameters({ fault: event.currentTarget.value || undefined })}
        >
          {(['', ...possible] as const).map((one) => (
            <option key={one} value={one}>
              {causes()[one]}
            </option>
          ))}
        </select>
      </label>
      <button type="button" class="primary" disabled={isEmpty} onClick={singleClick(() => buy(1))}>
        {t.buy(money(totalMinor.value))}
      </button>
      <button type="button" class="many" disabled={isEmpty} onClick={singleClick(() => buy(manyOrders))}>
        {isUnknown ? t.repeatOpen : t.buyMany(manyOrders)}
      </button>
    </section>
  );
}

function Summary() {
  const t = texts();
  const { run, isChecking, result } = useInvariantCheck(orders.value[0]?.key);
  useCue(parameter('press') === 'check' && result === undefined && (isChecking ? holdPage : run));
  return (
    <section class="summary">
      <p class={result?.state === 'past' ? 'verdict muted' : 'verdict'} aria-live="polite">
        {isChecking ? t.checking : result?.text}
        {result?.gids.slice(0, maxNamedOrders).map((gid) => (
          <Link key={gid} to={`/orders/${gid}`}>
            {t.order(gid.slice(-shortIdLength))}
          </Link>
        ))}
        {(result?.gids.length ?? 0) > maxNamedOrders && ' …'}
      </p>
      <button type="button" disabled={isChecking} onClick={run}>
        {t.check}
      </button>
    </section>
  );
}
