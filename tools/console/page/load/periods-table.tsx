import type { JSX } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import type { Period } from '#contract/console/balancing.js';
import { slowLimitMs } from '#contract/console/latencies.js';
import { count } from '../shell/language.js';
import { findBest, findRivals, isOneClient, shareOf } from '#contract/console/balancing-comparison.js';
import { shownInstances, type ViewProps } from './store.js';
import { describeConditions, latency, percent, texts } from './texts.js';

/** A row for each period between two changes. */
export function PeriodsTable({ view: { periods, hasTraffic } }: ViewProps): JSX.Element {
  const t = texts();
  const instances = shownInstances.value;
  const open = hasTraffic ? periods.at(-1) : undefined;
  const rows = periods.filter((period) => period.requests > 0 || period === open);
  const box = useRef<HTMLDivElement>(null);
  useEffect(() => box.current?.scrollTo(0, box.current.scrollHeight), [rows.at(-1)?.number]);
  // The table shows the share of the instance with the latest fault.
  const faults = rows.flatMap(({ conditions }) => conditions.faults);
  const watched =
    faults.flatMap((fault) => instances.filter(({ name }) => name === fault.name)).at(-1) ?? instances[0];
  const maxMeanMs = Math.max(slowLimitMs, ...rows.map(({ meanMs = 0 }) => meanMs));
  const noteOf = (period: Period): keyof typeof t.notes | undefined => {
    if (period.isShort) return period === open ? 'measuring' : 'short';
    if (isOneClient(period, instances)) return 'oneClient';
    return findBest(findRivals(period, periods, instances)).includes(period) ? 'best' : undefined;
  };
  const heads = [
    t.strategy,
    t.conditions,
    t.mean,
    'p90',
    `> ${slowLimitMs} ms`,
    t.failed,
    `→ ${watched?.name}`,
    t.perSecond,
    t.time,
  ];
  return (
    <div class="periods" ref={box} tabIndex={0} role="region" aria-label={t.periods}>
      <table>
        <thead>
          <tr>
            {heads.map((head) => (
              <th key={head} scope="col">
                {head}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((period) => (
            <Row
              key={period.number}
              period={period}
              note={noteOf(period)}
              maxMeanMs={maxMeanMs}
              share={watched ? shareOf([period], watched, instances) : 0}
            />
          ))}
        </tbody>
      </table>
      {rows.length === 0 && <p class="muted">{t.periods}</p>}
    </div>
  );
}

interface RowProps {
  readonly period: Period;
  readonly note: keyof ReturnType<typeof texts>['notes'] | undefined;
  /** The mean at which the bar has its full length. */
  readonly maxMeanMs: number;
  readonly share: number;
}

function Row({ period, note, maxMeanMs, share }: RowProps): JSX.Element {
  const t = texts();
  const { number, conditions, requests, meanMs, durationMs } = period;
  const text = describeConditions(conditions).join(' · ');
  const shares = [period.slow / requests, period.failed / requests, share];
  const cells = [
    latency(period.p90Ms),
    ...shares.map(percent),
    count((1_000 * requests) / durationMs),
    `${Math.round(durationMs / 1_000)} s`,
  ];
  return (
    <tr data-note={note}>
      <th scope="row">
        <b>{number}</b> {conditions.strategy} {note && <em>{t.notes[note]}</em>}
      </th>
      <td translate={false}>{text}</td>
      <td style={`--bar:${(meanMs ?? 0) / maxMeanMs}`}>{latency(meanMs)}</td>
      {cells.map((cell, column) => (
        <td key={column}>{requests > 0 ? cell : '–'}</td>
      ))}
    </tr>
  );
}
