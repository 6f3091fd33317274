import type { JSX } from 'preact';
import { nameSetting } from '#contract/console/balancing-comparison.js';
import type { Ranking, TourProgress } from '#contract/console/balancing.js';
import { Table } from './periods-table.js';
import { Queue } from './picture.js';
import { latency, percent, texts } from './texts.js';

interface ChartProps {
  readonly ranking: Ranking;
  readonly tour: TourProgress | undefined;
}

/** A bar for each setting, the best first, beside the queue that explains the bar. */
export function RankingChart({ ranking: { settings, slowLimitMs }, tour }: ChartProps): JSX.Element {
  const t = texts();
  const all = settings.map(({ conditions }) => conditions);
  const faulty = [...new Set(all[0]?.faults.map(({ name }) => name))].join(', ');
  const fullShare = Math.max(0.5, ...settings.map(({ badShare }) => badShare));
  const heads = [
    t.strategy,
    t.bad(slowLimitMs),
    ...(faulty ? [t.queueAt(faulty), t.itsShare] : []),
    t.mean,
    'p99',
    t.rounds,
  ];
  return (
    <Table class={faulty ? 'ranking has-fault' : 'ranking'} label={t.heading} heads={heads}>
      {settings.map(({ conditions, badShare, queued, faultyShare, meanMs, p99Ms, rounds, ...setting }) => {
        const name = nameSetting(conditions, all, t);
        const note = tour && (setting.note === 'best' || setting.note === 'close') ? undefined : setting.note;
        return (
          <tr key={name} data-note={note}>
            <th scope="row">
              {name} {note && <em>{t.notes[note]}</em>}
            </th>
            <td>
              <i style={`--bar:${badShare / fullShare}`} /> {percent(badShare)}
            </td>
            {faulty && (
              <>
                <td class="faulty">
                  <Queue length={Math.round(queued)} />
                </td>
                <td>{percent(faultyShare)}</td>
              </>
            )}
            {[latency(meanMs), latency(p99Ms), `${rounds}×`].map((cell, column) => (
              <td key={column}>{cell}</td>
            ))}
          </tr>
        );
      })}
    </Table>
  );
}
