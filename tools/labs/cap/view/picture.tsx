import type { CapAct, CapEvent } from '../lab.js';
import { columnsFor, MarkField, ordersPerMark, type MarkKind } from '#console/page/parts/mark-field.js';
import { translations } from '#console/page/shell/language.js';
import { eventsOf, type PictureProps, type Timed } from '#console/page/labs/lab-view.js';

const texts = translations(
  {
    modes: { flush: 'A write waits for a replica', none: 'A write does not wait' },
    kinds: {
      success: 'confirmed, kept',
      failure: 'rejected',
      timeout: 'unknown',
      lost: 'confirmed, lost',
    },
    unchecked: { success: 'confirmed', lost: 'lost: checked later' },
    empty: 'Orders appear here while the replicas are cut off.',
  },
  {
    modes: { flush: '写入等待副本', none: '写入不等待' },
    kinds: { success: '已确认且保留', failure: '已拒绝', timeout: '未知', lost: '已确认但丢失' },
    unchecked: { success: '已确认', lost: '丢失：稍后核对' },
    empty: '副本被隔离期间的订单会显示在这里。',
  },
);

const modes = [
  ['flush', 'CP'],
  ['none', 'AP'],
] as const;
const kinds = ['success', 'lost', 'failure', 'timeout'] as const;

type Counts = Readonly<Record<MarkKind, number>>;

/** Orders fall into four boxes, once for each side of the choice. */
export function CapPicture(props: PictureProps) {
  const t = texts();
  const events = eventsOf<CapEvent>(props);
  const counts = modes.map(([mode]) => countOrders(events, mode));
  const totals = counts.map((one) => kinds.reduce((sum, kind) => sum + one[kind], 0));
  const perMark = ordersPerMark(totals);
  const columns = columnsFor(Math.max(...totals) / perMark);
  return (
    <div class="acts two">
      {modes.map(([mode, name], index) => {
        const count = counts[index] ?? countOrders([], mode);
        const has = (code: CapEvent['code']): boolean =>
          events.some((event) => event.code === code && 'synchronous' in event && event.synchronous === mode);
        const isChecked = has('mode');
        const names = { ...t.kinds, ...(!isChecked && t.unchecked) };
        // A zero would claim what the lab has not counted yet.
        const isKnown = (kind: MarkKind): boolean => isChecked || (has('orders') && kind !== 'lost');
        return (
          <section key={mode} class="act">
            <h2>
              {name} <small>{t.modes[mode]}</small>
            </h2>
            <ul class="counts pairs">
              {kinds.map((kind) => (
                <li key={kind} class={kind}>
                  <b>{isKnown(kind) ? count[kind] : '–'}</b> {names[kind]}
                </li>
              ))}
            </ul>
            <MarkField
              groups={kinds.map((kind) => [kind, count[kind]] as const)}
              perMark={perMark}
              columns={columns}
            />
            {!isKnown('success') && <p class="muted">{t.empty}</p>}
          </section>
        );
      })}
    </div>
  );
}

/** Of the finished act, or as counted so far. */
function countOrders(events: ReadonlyArray<Timed<CapEvent>>, mode: 'flush' | 'none'): Counts {
  const act = events.find((event) => event.code === 'mode' && event.synchronous === mode);
  if (act?.code === 'mode') return countAct(act);
  const counts = { success: 0, lost: 0, failure: 0, timeout: 0 };
  for (const event of events) {
    if (event.code !== 'orders' || event.synchronous !== mode) continue;
    counts.success += event.accepted;
    counts.failure += event.refused;
    counts.timeout += event.unknown;
  }
  return counts;
}

function countAct({ accepted, lost, refused, unknown }: CapAct): Counts {
  const sum = (reasons: Readonly<Record<string, number>>): number =>
    Object.values(reasons).reduce((total, count) => total + count, 0);
  return { success: accepted - lost, lost, failure: sum(refused), timeout: sum(unknown) };
}
