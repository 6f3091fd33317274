import type { BalancingEvent } from '../lab.js';
import type { CompareRow } from '../compare-result.js';
import { counted } from '#rendering/counted.js';
import { Bars } from '#console/page/parts/bars.js';
import { TimeColumns } from '#console/page/parts/time-columns.js';
import { duration, translations } from '#console/page/shell/language.js';
import { whole } from '#rendering/figures.js';
import { eventsOf, labTexts, type PictureProps } from '#console/page/labs/lab-view.js';
import { en, zh } from '../texts.js';

const balancingTexts = labTexts(en, zh);

const texts = translations(
  {
    shares: 'Share of each back end',
    p99: 'Slowest 1 %',
    errors: (count: number) => (count === 0 ? 'no errors' : counted(count, 'error')),
    measured: (count: number) => `${counted(count, 'measurement')} done. The results follow at the end.`,
    empty: 'Each strategy appears here with its shares and latencies.',
  },
  {
    shares: '各后端的份额',
    p99: '最慢的 1 %',
    errors: (count: number) => (count === 0 ? '没有错误' : `${whole(count)} 个错误`),
    measured: (count: number) => `已完成 ${count} 次测量，结果在最后显示。`,
    empty: '每种策略的份额和延迟显示在这里。',
  },
);

/** The strategies side by side, on one scale. */
export function BalancingPicture(props: PictureProps) {
  const t = texts();
  const events = eventsOf<BalancingEvent>(props);
  const results = events.filter((event) => event.kind === 'act');
  const steps = events.filter(({ kind }) => kind === 'step').length;
  if (results.length === 0) return <p class="muted">{steps === 0 ? t.empty : t.measured(steps - 1)}</p>;
  return (
    <>
      {results.map(({ scenario, rows, winners }) => {
        const max = Math.max(...rows.map(({ p99Ms }) => p99Ms));
        return (
          <section key={scenario}>
            {results.length > 1 && <h2>{balancingTexts().choices?.['scenario']?.[scenario]}</h2>}
            <div class="acts small">
              {rows.map((row) => (
                <Strategy key={row.strategy} row={row} max={max} isBest={row.strategy === winners[0]} />
              ))}
            </div>
          </section>
        );
      })}
    </>
  );
}

function Strategy({
  row,
  max,
  isBest,
}: {
  readonly row: CompareRow;
  readonly max: number;
  readonly isBest: boolean;
}) {
  const t = texts();
  const { strategy, shares, p99Ms, errorCount } = row;
  return (
    <section class="act">
      <h2>{strategy}</h2>
      <TimeColumns
        columns={Object.values(shares).map((share) => [['shade', share] as const])}
        max={0.5}
        width={4}
        label={t.shares}
      />
      <p class="shares">
        {Object.values(shares).map((share, index) => (
          <span key={index}>{Math.round(share * 100)} %</span>
        ))}
      </p>
      <Bars
        max={max}
        bars={[{ label: t.p99, value: p99Ms, text: duration(p99Ms), tone: isBest ? 'strong' : 'plain' }]}
      />
      <p class="muted">{t.errors(errorCount)}</p>
    </section>
  );
}
