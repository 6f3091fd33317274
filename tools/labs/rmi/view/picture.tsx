import type { EndedClient, RmiEvent } from '../lab.js';
import { TimeChart } from '#console/page/parts/time-chart.js';
import { duration, translations } from '#console/page/shell/language.js';
import { eventsOf, type PictureProps, type Timed } from '#console/page/labs/lab-view.js';

const texts = translations(
  {
    client: (client: number) => `Client ${client}`,
    chart: 'Remaining time of the lease, every quarter of a second',
    held: (remaining: string) => `The lease ends in ${remaining}.`,
    ahead: 'No reference yet',
    released: { release: 'Ended: released after', kill: 'Killed: released after' },
    kept: 'The server still holds the reference.',
    empty: 'Each client appears here. Its lease shrinks until the client renews it.',
  },
  {
    client: (client: number) => `客户端 ${client}`,
    chart: '租约的剩余时间，每四分之一秒一次',
    held: (remaining: string) => `租约还剩 ${remaining}。`,
    ahead: '还没有引用',
    released: { release: '正常结束，释放用时', kill: '被强制终止，释放用时' },
    kept: '服务器仍持有引用。',
    empty: '每个客户端显示在这里：租约不断缩短，直到客户端续约。',
  },
);

type Leases = Timed<Extract<RmiEvent, { code: 'leases' }>>;

const minWidth = 60;

/** The lease of each client over time: it shrinks, grows at each renewal, and ends with the client. */
export function RmiPicture(props: PictureProps) {
  const t = texts();
  const events = eventsOf<RmiEvent>(props);
  const samples = events.filter((event): event is Leases => event.code === 'leases');
  const leaseMs = samples.at(-1)?.leaseMs ?? 0;
  const connect = events.find((event) => event.code === 'connect');
  if (connect === undefined) return <p class="muted">{t.empty}</p>;
  return (
    <div class="acts small">
      {Array.from({ length: connect.clients }, (_, index) => {
        const client = index + 1;
        const remaining = samples.map(
          ({ leases }) => leases.find((lease) => lease.client === client)?.remainingMs ?? 0,
        );
        const end = events.find((event) => event.kind === 'act' && event.client === client);
        return (
          <section key={client} class="act">
            <h2>{t.client(client)}</h2>
            <TimeChart
              columnMs={250}
              maxText={duration(leaseMs)}
              columns={remaining.map((ms) => [['ink', ms]])}
              max={leaseMs}
              width={minWidth}
              label={t.chart}
            />
            <p>{end?.kind === 'act' ? describeEnd(end) : describeLease(remaining.at(-1) ?? 0)}</p>
          </section>
        );
      })}
      <p class="legend">{t.chart}</p>
    </div>
  );
}

function describeEnd({ end, releasedMs }: EndedClient): string {
  const t = texts();
  return releasedMs === null ? t.kept : `${t.released[end]} ${duration(releasedMs)}`;
}

function describeLease(remainingMs: number): string {
  const t = texts();
  return remainingMs === 0 ? t.ahead : t.held(duration(remainingMs));
}
