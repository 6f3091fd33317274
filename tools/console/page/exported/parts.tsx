/** The parts of the screens that only an exported page has. */
import type { JSX } from 'preact';
import { useEffect } from 'preact/hooks';
import {
  betweenStepsMs,
  talkOrders,
  type TalkOrder,
  type TalkOrderName,
} from '#contract/console/exported.js';
import type { EvolveStepView } from '#contract/evolve.js';
import { useElapsedMs } from '../parts/recording.js';
import { useCue } from '../present/use-cue.js';
import cap from '../recorded/cap.json' with { type: 'json' };
import evolve from '../recorded/evolve.json' with { type: 'json' };
import { parameter, path, setParameters } from '../shell/address.js';
import { isOffered } from '../shell/exported.js';
import { language, money, translations } from '../shell/language.js';
import { writeBasket } from '../shop/basket-text.js';
import { items, totalMinor } from '../shop/basket.js';
import { placeOrder } from '../shop/orders.js';
import { texts as shopTexts } from '../shop/texts.js';
import { SalesPanel } from '../stages/grow/sales.js';
import { durationOf } from '../stages/grow/scene.js';
import { chosenRun, exportedData, findRecordedOrder, shopRecording, splitBrain } from './recorded-console.js';
import { loadRecording } from './recorded-load.js';
import { replaySales } from './replay-sales.js';

export { RecordingCaption, RecordingChoice } from './topology-parts.js';

const texts = translations(
  {
    simulated: 'Simulated',
    recorded: 'Recorded',
    mixed: 'Simulated or recorded',
    simulation: "The shop's own protocol code runs in this page, on a simulated network and clock.",
    recording: (date: string) => `This screen replays what a real shop did on ${date}.`,
    orders: 'These are the messages of orders in a real shop.',
    noShop: 'No shop runs behind this file. Each screen says where its data comes from.',
    missing: 'Not in this file',
    needsShop: 'Experiments need a running shop (npx tristate up), so the file shows the Shop.',
    order: 'Recorded order',
    orderNames: {
      confirmed: 'two mugs',
      'sold-out': 'a product is sold out',
      'lost-response': 'a response is lost',
      'coordinator-crash': '2PC: the coordinator crashes',
    },
  },
  {
    simulated: '模拟',
    recorded: '录像',
    mixed: '模拟或录像',
    simulation: '商店自己的协议代码在此页面中运行，网络和时钟是模拟的。',
    recording: (date: string) => `此页面回放一家真实商店在 ${date} 的运行过程。`,
    orders: '这些是真实商店中订单的消息。',
    noShop: '此文件背后没有运行中的商店。每个页面都会说明数据的来源。',
    missing: '不在此文件中',
    needsShop: '实验需要运行中的商店（npx tristate up），所以这里显示的是商店页面。',
    order: '录制的订单',
    orderNames: {
      confirmed: '两个马克杯',
      'sold-out': '商品已售罄',
      'lost-response': '响应丢失',
      'coordinator-crash': '2PC：协调者崩溃',
    },
  },
);

/** Says whether the screen is simulated or recorded. */
export function SourceNote(): JSX.Element {
  const [source, explanation] = describeSource();
  return (
    <aside class="source-note" aria-label={source}>
      <b>{source}</b> <span>{explanation}</span>
    </aside>
  );
}

function describeSource(): [source: string, explanation: string] {
  const t = texts();
  const [, screen, subject] = path.value.split('/');
  const format = new Intl.DateTimeFormat(language.value, { dateStyle: 'long' });
  const recorded = (at: string | number): [string, string] => [
    t.recorded,
    t.recording(format.format(new Date(at))),
  ];
  if (!isOffered(path.value)) return [t.missing, t.needsShop];
  if (screen === 'talk' || (screen === 'labs' && !subject)) return [t.mixed, t.noShop];
  if (screen === 'labs') return subject === 'cap' ? recorded(cap.startedAtMs) : [t.simulated, t.simulation];
  if (screen === 'orders') return [t.recorded, t.orders];
  if (screen === 'load') return recorded(loadRecording.recordedAt);
  if (screen === 'stages') return recorded(exportedData.evolution.recordedAt);
  if (screen === 'topology' && chosenRun() !== undefined) return recorded(splitBrain.recordedAt);
  return recorded(screen === 'grow' ? evolve.recordedAt : shopRecording.recordedAt);
}

/** The checkout of the Shop screen, for the orders that have a recording. */
export function RecordedCheckout(): JSX.Element {
  const t = texts();
  const order = {
    items: items.value,
    protocol: parameter('protocol'),
    cause: parameter('fault'),
  } as TalkOrder;
  const name = findRecordedOrder(order);
  // Without products, the basket is still empty.
  const isUnknown = name === undefined && order.items.length > 0;
  useEffect(() => {
    if (isUnknown) choose('confirmed');
  }, [isUnknown]);
  const buy = (): void => {
    placeOrder({ ...order, isRetriedByHand: parameter('retry') === 'manual' });
    setParameters({ press: undefined });
  };
  useCue(parameter('press') === 'buy' && name !== undefined && buy);
  return (
    <>
      <label>
        {t.order}
        <select value={name} onChange={(event) => choose(event.currentTarget.value as TalkOrderName)}>
          {Object.entries(t.orderNames).map(([value, text]) => (
            <option key={value} value={value}>
              {text}
            </option>
          ))}
        </select>
      </label>
      <button type="button" class="primary" disabled={name === undefined} onClick={buy}>
        {shopTexts().buy(money(totalMinor.value))}
      </button>
    </>
  );
}

function choose(name: TalkOrderName): void {
  const { items: chosen, protocol, cause }: TalkOrder = talkOrders[name];
  const basket = writeBasket(Object.fromEntries(chosen.map(({ sku, quantity }) => [sku, quantity])));
  setParameters({ basket, protocol, fault: cause, retry: cause === 'lost-response' ? 'manual' : undefined });
}

interface RecordedSalesProps {
  readonly stage: number;
  /** The recorded migration from one stage to the next that is being replayed, or whose replay has finished. */
  readonly step: EvolveStepView | undefined;
}

export function RecordedSales({ stage, step }: RecordedSalesProps): JSX.Element {
  const seconds = step === undefined ? 0 : Math.ceil((durationOf(step) + betweenStepsMs) / 1_000);
  const elapsedMs = useElapsedMs(step !== undefined, seconds * 1_000);
  // A remote control can skip to the end of the step.
  const atSeconds = step?.phases.every(({ state }) => state === 'done')
    ? seconds
    : Math.floor(elapsedMs / 1_000);
  const [before, after] = step === undefined ? [] : shopRecording.sales.slice(step.from - 1);
  const sales =
    before && after ? replaySales(before, after, seconds, atSeconds) : shopRecording.sales[stage - 1];
  return <SalesPanel sales={sales} stage={stage} />;
}
