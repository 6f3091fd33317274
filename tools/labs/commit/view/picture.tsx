import type { CommitAct, CommitEvent } from '../lab.js';
import { Bars, type Bar } from '#console/page/parts/bars.js';
import type { Outcome } from '#contract/console/attempt-outcome.js';
import { OutcomeMark } from '#console/page/parts/outcome-mark.js';
import { parameter } from '#console/page/shell/address.js';
import { duration, translations } from '#console/page/shell/language.js';
import { Link } from '#console/page/shell/link.js';
import { lazyRing } from '../../shared/view/lazy-ring.js';
import { eventsOf, type PictureProps } from '#console/page/labs/lab-view.js';

const CommitSimulation = lazyRing(() => import('./commit-simulation.js'));

const texts = translations(
  {
    protocols: { '2pc': '2PC', '3pc': '3PC', tcc: 'TCC', saga: 'Saga' },
    locks: 'locked',
    reserves: 'reserved, not locked',
    client: 'The customer waits',
    rival: 'Another customer',
    outcomes: { success: 'buys', failure: 'is rejected', timeout: 'still waits' },
    free: 'No branch waited for the decision.',
    messages: 'Show the messages',
    measured: 'Measured in this shop',
    isolation:
      'A customer without money orders the last piece. Before that order is undone, a customer with money orders it too. Who gets it? Run the lab to place both orders in this shop, under a saga, TCC and 2PC.',
    poor: 'Without money',
    solvent: 'With money',
    outOfStock: 'is told “out of stock”',
    piecesLeft: 'Pieces left afterwards: ',
  },
  {
    protocols: { '2pc': '2PC', '3pc': '3PC', tcc: 'TCC', saga: 'Saga' },
    locks: '加锁',
    reserves: '仅预留，不加锁',
    client: '顾客等待',
    rival: '另一位顾客',
    outcomes: { success: '买到了', failure: '被拒绝', timeout: '仍在等待' },
    free: '没有分支等待决定。',
    messages: '查看消息',
    measured: '在本商店中测得',
    isolation:
      '一位余额不足的顾客订购了最后一件商品。在该订单撤销之前，一位余额充足的顾客也来订购。谁能买到？运行本专题，分别用 Saga、TCC 和 2PC 在本商店中下这两个订单。',
    poor: '余额不足的顾客',
    solvent: '余额充足的顾客',
    outOfStock: '被告知“缺货”',
    piecesLeft: '事后剩余库存：',
  },
);

type PlacedOrder = CommitAct['order'];

const outcomes: Readonly<Record<PlacedOrder['outcome'], Outcome>> = {
  CONFIRMED: 'success',
  REJECTED: 'failure',
  FAILED: 'failure',
  PENDING: 'timeout',
  UNKNOWN: 'timeout',
};

/**
 * Shows the protocols in simulated time. After a run in the shop, it adds the measured times: how long each service held
 * its locks, and how long each customer waited.
 */
export function CommitPicture(props: PictureProps) {
  const acts = eventsOf<CommitEvent>(props).filter((event) => event.kind === 'act');
  const started = props.events.find(({ code }) => code === 'start')?.['params'] as
    | { scenario?: string }
    | undefined;
  // The `isolation` scenario has no simulation: it needs two concurrent orders, and the simulator runs only one.
  const isSimulated = (parameter('scenario') ?? started?.scenario) !== 'isolation';
  const max = Math.max(
    ...acts.flatMap(({ holds, order, rival }) => [
      order.latencyMs,
      rival?.latencyMs ?? 0,
      ...holds.map(({ ms }) => ms),
    ]),
  );
  return (
    <>
      {isSimulated ? <CommitSimulation {...props} /> : <p>{texts().isolation}</p>}
      {acts.length > 0 && <h2>{texts().measured}</h2>}
      <div class="acts">
        {acts.map((act) => (
          <CommitActView key={act.number} act={act} max={max} />
        ))}
      </div>
    </>
  );
}

function CommitActView({ act, max }: { readonly act: CommitAct; readonly max: number }) {
  const t = texts();
  const { protocol, holds, order, rival, faults, piecesLeft } = act;
  const isLastPiece = piecesLeft !== undefined;
  const [held, tone] =
    protocol === 'tcc' ? ([t.reserves, 'hollow'] as const) : ([t.locks, 'strong'] as const);
  const bars: Bar[] = [
    ...holds.map(({ service, ms }) => ({
      label: `${service}: ${held}`,
      value: ms,
      text: duration(ms),
      tone,
    })),
    {
      label: <Waiting text={isLastPiece ? t.poor : t.client} order={order} />,
      value: order.latencyMs,
      text: duration(order.latencyMs),
    },
  ];
  if (rival !== undefined)
    bars.push({
      label: <Waiting text={isLastPiece ? t.solvent : t.rival} order={rival} />,
      value: rival.latencyMs,
      text: duration(rival.latencyMs),
    });
  return (
    <section class="act">
      <h2>
        {t.protocols[protocol as keyof typeof t.protocols] ?? protocol}{' '}
        <small>
          <code>{faults.map(shorten).join(', ')}</code>
        </small>
      </h2>
      {holds.length === 0 && <p class="muted">{t.free}</p>}
      <Bars bars={bars} max={max} />
      {isLastPiece && (
        <p>
          {t.piecesLeft}
          <strong>{piecesLeft}</strong>
        </p>
      )}
      {order.id !== undefined && <Link to={`/orders/${order.id}`}>{t.messages} ▸</Link>}
    </section>
  );
}

function Waiting({ text, order }: { readonly text: string; readonly order: PlacedOrder }) {
  const outcome = outcomes[order.outcome];
  return (
    <>
      {text} <OutcomeMark outcome={outcome} />{' '}
      {order.code === 'out-of-stock' ? texts().outOfStock : texts().outcomes[outcome]}
    </>
  );
}

/** `coordinator.decision.after-log=pause:5000` without its details: `coordinator pause` */
function shorten(fault: string): string {
  const [, service = '', action = ''] = /^([\w-]+)\..*=([\w-]+)/.exec(fault) ?? [];
  return `${service} ${action}`;
}
