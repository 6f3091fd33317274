import { useEffect } from 'preact/hooks';
import { signal, useSignal } from '@preact/signals';
import { orderCauses, type OrderCause } from '#contract/console/order-causes.js';
import type { PlacedOrder } from '#contract/console/theatre.js';
import type { ProtocolName } from '#contract/choices.js';
import { OutcomeMark } from '../parts/outcome-mark.js';
import { navigate } from '../shell/address.js';
import { call } from '../shell/api.js';
import { duration, timeOfDay, translations } from '../shell/language.js';
import { Link } from '../shell/link.js';
import { shop } from '../shell/live.js';
import { isOperator } from '../shell/session.js';
import { defaultItems } from '../shop/basket.js';
import { causes, texts as shopTexts } from '../shop/texts.js';
import { DiagramMark } from './diagram-marks.js';
import { describeFault } from './order-fault.js';
import type { MarkName } from './picture.js';
import { openNewOrder } from './place-order.js';
import { RecordedOrders } from './recorded-orders.js';
import { protocols } from './texts.js';
import { isExported } from '../shell/exported.js';
import { offeredProtocols } from '../shop/examples.js';

const texts = translations(
  {
    heading: 'Follow one order through all processes',
    explanation:
      'The diagram has a line for each process and an arrow for each message. Every step is recorded in the running shop.',
    fault: 'Fault',
    place: 'Place an order and open it',
    placing: 'Placing the order …',
    latest: 'Latest orders',
    none: 'No order yet. Place one here or in the shop.',
    stage: (number: number) => `stage ${number}`,
    waited: (time: string) => `after ${time}`,
    unknown: 'outcome unknown',
    signs: {
      success: 'done',
      failure: 'rejected, or down',
      timeout: 'no response',
      'forced-record': 'forced log record',
      record: 'log record',
      takeover: 'takeover',
      fault: 'fault',
    },
    band: 'branch keeps its locks',
  },
  {
    heading: '跟踪一个订单经过的所有进程',
    explanation: '图中每条竖线是一个进程，每个箭头是一条消息。每一步都由运行中的商店记录。',
    fault: '故障',
    place: '下单并查看',
    placing: '正在下单……',
    latest: '最近的订单',
    none: '还没有订单。请在这里或在商店中下单。',
    stage: (number: number) => `阶段 ${number}`,
    waited: (time: string) => `用时 ${time}`,
    unknown: '结果未知',
    signs: {
      success: '已完成',
      failure: '已拒绝或已停止',
      timeout: '无响应',
      'forced-record': '强制写入的日志记录',
      record: '日志记录',
      takeover: '接管',
      fault: '故障',
    },
    band: '分支持有锁',
  },
);

const pollMs = 2_000;
const latest = signal<readonly PlacedOrder[]>([]);

/** An order can be placed and opened here, and the latest ones of this console are listed. */
export function StartPage() {
  const t = texts();
  useEffect(() => {
    const read = async (): Promise<void> => {
      if (document.hidden) return;
      latest.value = await call<PlacedOrder[]>('GET', '/api/orders').catch(() => latest.value);
    };
    void read();
    const timer = setInterval(() => void read(), pollMs);
    return () => clearInterval(timer);
  }, []);
  return (
    <div class="theatre-start">
      <section>
        <h1>{t.heading}</h1>
        <p>{t.explanation}</p>
        {!isExported && <OrderForm />}
        <Signs />
      </section>
      <div class="lists">
        <section>
          <h2>{t.latest}</h2>
          {latest.value.length === 0 ? (
            <p class="muted">{t.none}</p>
          ) : (
            <ol class="latest">
              {latest.value.map((order) => (
                <LatestOrder key={order.gid} order={order} />
              ))}
            </ol>
          )}
        </section>
        <RecordedOrders />
      </div>
    </div>
  );
}

function OrderForm() {
  const t = texts();
  const shopText = shopTexts();
  const protocol = useSignal<ProtocolName | ''>('');
  const cause = useSignal<OrderCause | ''>('');
  const state = useSignal<string | undefined>(undefined);
  const hasCoordinator = shop.value?.stage === 10;
  const place = async (): Promise<void> => {
    state.value = t.placing;
    const options = {
      items: defaultItems,
      protocol: protocol.value || undefined,
      cause: cause.value || undefined,
    };
    state.value = await openNewOrder(options, (gid) => navigate(`/orders/${gid}`));
  };
  return (
    <div class="order-form">
      {hasCoordinator && (
        <label>
          {shopText.protocol}
          <select
            value={protocol.value}
            onChange={(event) => (protocol.value = event.currentTarget.value as ProtocolName | '')}
          >
            <option value="">{shopText.standardProtocol}</option>
            {offeredProtocols().map((name) => (
              <option key={name} value={name}>
                {protocols()[name]}
              </option>
            ))}
          </select>
        </label>
      )}
      {isOperator.value && (
        <label>
          {t.fault}
          <select
            value={cause.value}
            onChange={(event) => (cause.value = event.currentTarget.value as OrderCause | '')}
          >
            {(['', ...orderCauses.filter((one) => one === 'pause' || hasCoordinator)] as const).map((one) => (
              <option key={one} value={one}>
                {causes()[one]}
              </option>
            ))}
          </select>
        </label>
      )}
      <button
        type="button"
        class="primary"
        disabled={shop.value?.stage === undefined || state.value === t.placing}
        onClick={() => void place()}
      >
        {t.place}
      </button>
      <p class="muted" aria-live="polite">
        {state.value}
      </p>
    </div>
  );
}

function Signs() {
  const t = texts();
  return (
    <ul class="signs">
      {(Object.keys(t.signs) as Array<keyof typeof t.signs & MarkName>).map((name) => (
        <li key={name}>
          <svg width="1.3em" height="1.3em" viewBox="-13 -13 26 26" aria-hidden="true">
            <DiagramMark name={name} x={0} y={0} font={24} />
          </svg>
          {t.signs[name]}
        </li>
      ))}
      <li>
        <svg width="1.3em" height="1.3em" viewBox="-13 -13 26 26" aria-hidden="true">
          <g class="band">
            <rect x="-5" y="-13" width="10" height="26" class="known" />
          </g>
        </svg>
        {t.band}
      </li>
    </ul>
  );
}

function LatestOrder({ order }: { readonly order: PlacedOrder }) {
  const t = texts();
  const { gid, atMs, stage, protocol, cause, outcome, waitedMs } = order;
  return (
    <li>
      <Link to={`/orders/${gid}`}>
        <OutcomeMark outcome={outcome} size="1.3em" />
        <span>
          <b>{protocol === undefined ? t.stage(stage ?? 0) : protocols()[protocol]}</b>{' '}
          {cause !== undefined && <span class="muted">{describeFault(order)}</span>}
        </span>
        <span class="muted">{waitedMs === undefined ? t.unknown : t.waited(duration(waitedMs))}</span>
        <time class="muted">{timeOfDay(atMs)}</time>
      </Link>
    </li>
  );
}
