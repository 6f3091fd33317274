import { timeoutOf } from '#protocols/trace/customer.js';
import { parameter, setParameters } from '../shell/address.js';
import { Link } from '../shell/link.js';
import { orders as pageOrders } from '../shop/orders.js';
import { texts as shopTexts } from '../shop/texts.js';
import { Controls } from './controls.js';
import { ExportButtons } from './export-buttons.js';
import { FailingHandlers } from './failing-handlers.js';
import { OpenOrder, OrderFigures, Verdict } from './order-figures.js';
import { knownPicture } from './picture.js';
import { SameOrder } from './same-order.js';
import type { ShownOrder } from './shown-order.js';
import { Stage } from './stage.js';
import { protocols, texts } from './texts.js';
import { ToldSteps } from './told-steps.js';

interface TheatreProps {
  /** One order, or two side by side. */
  readonly orders: readonly ShownOrder[];
  /** Whether more events are expected. */
  readonly isOpen: boolean;
}

/** The diagrams of one or two orders, with the selected step in words. */
export function Theatre({ orders, isOpen }: TheatreProps) {
  const isBeside = orders.length > 1;
  // Large texts, and half a page, have no room for every instance of a participant.
  const isGrouped = isBeside || parameter('present') !== undefined;
  const pictures = orders.map(({ events }) => knownPicture(events, isGrouped));
  const titles = orders.map(({ protocol = '' }) => texts().diagram(protocols()[protocol] ?? protocol));
  const isLive = orders.every(({ isRecorded }) => !isRecorded);
  // A single diagram draws its failpoint, but a pause only if a message has waited for it. A comparison must also tell
  // whether both orders met the same fault.
  const showsFaults = orders.some(({ placed }) =>
    isBeside ? placed?.cause : placed?.isFaultIdle || placed?.cause === 'pause',
  );
  const retry = pageOrders.value.find(({ orderId }) => orderId === orders[0]?.gid)?.retry;
  return (
    <section class={isBeside ? 'theatre beside' : 'theatre'}>
      <h1 class="unseen">{titles.join('; ')}</h1>
      <header>
        <p class="muted">{texts().introduction(isLive)}</p>
        <Link to="/orders/all">{texts().allOrders} ▸</Link>
      </header>
      {orders.map((order) => (
        <FailingHandlers key={order.gid} order={order} />
      ))}
      <Stage pictures={pictures} titles={titles} isOpen={isOpen} />
      <div class="below">
        <ToldSteps pictures={pictures} timeouts={orders.map(({ events }) => timeoutOf(events))} />
        <Controls count={Math.max(0, ...pictures.map(({ steps }) => steps.length))} />
        <div class="outcomes">
          {retry && (
            <button type="button" class="primary" onClick={retry}>
              {shopTexts().retry}
            </button>
          )}
          {orders.map((order) => (
            <OrderFigures key={order.gid} order={order} isBeside={isBeside} showsFault={showsFaults} />
          ))}
          {isOpen && <OpenOrder orders={orders} />}
          {isLive && !isOpen && <Verdict orders={orders} />}
        </div>
        <Actions orders={orders} />
      </div>
    </section>
  );
}

/** Ways to keep an order, and to compare it. */
function Actions({ orders: [order, beside] }: Pick<TheatreProps, 'orders'>) {
  if (order === undefined) return null;
  if (beside !== undefined)
    return (
      <button type="button" class="end" onClick={() => setParameters({ beside: undefined })}>
        {texts().endComparison}
      </button>
    );
  return (
    <>
      <ExportButtons order={order} />
      {!order.isRecorded && <SameOrder order={order} />}
    </>
  );
}
