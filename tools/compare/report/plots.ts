import { Histogram } from '#protocols/histogram.js';
import { escapeHtml } from '#rendering/escape-html.js';
import { whole } from '#rendering/figures.js';
import type { OwnResult } from '../own-result.js';
import type { StrategyRow } from '../rows.js';
import type { MeasuredBlock } from '../send-block.js';
import { ms, percent } from './sentences.js';

export function histogramOf(blocks: readonly MeasuredBlock[]): Histogram {
  const histogram = new Histogram();
  for (const { latenciesMs } of blocks)
    for (const latencyMs of latenciesMs) histogram.record(1_000 * latencyMs);
  return histogram;
}

export const serversStyle = `
.servers { display: grid; grid-template-columns: minmax(6rem, max-content) 3fr 2fr; gap: 0.55rem 1.4rem; align-items: center; margin: 0.8rem 0; padding: 1rem 1.2rem 1.3rem; background: var(--card); border: 1px solid var(--rule); border-radius: 0.5rem; font-size: 0.9rem; }
.servers h3 { grid-column: 1 / -1; margin-top: 0.5rem; padding-top: 0.6rem; border-top: 1px solid var(--rule); font-size: 1.05rem; }
.servers h3 span { margin-left: 0.5rem; color: var(--muted); font-size: 0.9rem; font-weight: 400; }
.servers code { overflow-wrap: anywhere; }
.track { position: relative; height: 1.5rem; margin-right: 8rem; color: var(--success); }
.track + .track { margin-right: 5rem; } .track.bad { color: var(--failure); }
.track > * { position: absolute; top: 0; height: 100%; }
.track .room { background: var(--shade); border-right: 2px solid var(--ink); }
.track .limit { border-right: 2px solid var(--ink); }
.track .bar { top: 18%; height: 64%; min-width: 2px; background: currentColor; }
.track span { padding-left: 0.5rem; line-height: 1.5rem; white-space: nowrap; color: var(--ink); }
.track.bad span { color: inherit; font-weight: 700; }
@media (max-width: 44rem) { .servers { grid-template-columns: 1fr; } .servers > .dim { display: none; } }
`;

/** For each candidate and server, the load against the capacity, and the latency that follows from it. */
export function renderServers(
  { servers, rate }: OwnResult,
  shown: readonly StrategyRow[],
  baseline: string,
): string {
  const loads = shown.flatMap((row) => row.servers.map(({ share }) => share * rate));
  const known = servers.map(({ capacity, isAtCeiling }) => (isAtCeiling ? undefined : capacity));
  const maxRate = Math.max(1, ...loads, ...known.map((capacity) => capacity ?? 0));
  const maxMs = Math.max(0.1, ...shown.flatMap((row) => row.servers.map(({ meanMs }) => meanMs)));
  const width = (share: number): string => `${(100 * share).toFixed(1)}%`;
  const track = (isBad: boolean, value: number, label: string, limit?: number): string =>
    [
      `<div class="track${isBad ? ' bad' : ''}">`,
      limit === undefined ? '' : `<i class="room" style="width:${width(limit)}"></i>`,
      `<i class="bar" style="width:${width(value)}"></i>`,
      limit === undefined ? '' : `<i class="limit" style="width:${width(limit)}"></i>`,
      `<span style="left:${width(Math.max(value, limit ?? 0))}">${label}</span></div>`,
    ].join('');
  const cells = shown.flatMap((row) => [
    `<h3>${escapeHtml(row.strategy)}<span>${row.strategy === baseline ? 'the baseline, ' : ''}mean ${ms(row.meanMs)} ms</span></h3>`,
    ...row.servers.flatMap(({ name, share, meanMs, errors, requests }, index) => {
      const [load, capacity] = [share * rate, known[index]];
      const isOver = load > (servers[index]?.capacityRange?.max ?? capacity ?? Infinity);
      const isFailing = errors > 0.01 * requests;
      const ofCapacity =
        capacity === undefined
          ? ''
          : ` of ${servers[index]?.isRepeatable ? '' : 'about '}${whole(capacity)}${isOver ? ': overloaded' : ''}`;
      const latency =
        requests === 0 ? '' : `${ms(meanMs)} ms${isFailing ? `, ${percent(errors / requests)} fail` : ''}`;
      return [
        `<code>${escapeHtml(name)}</code>`,
        track(isOver, load / maxRate, whole(load) + ofCapacity, capacity && capacity / maxRate),
        track(isOver || isFailing, meanMs / maxMs, latency),
      ];
    }),
  ]);
  const loadHead = known.some(Boolean)
    ? 'requests/s that it gets, of those that it can serve'
    : 'requests/s that it gets';
  const heads = ['server', loadHead, 'mean latency'].map((head) => `<span class="dim">${head}</span>`);
  return ['<div class="servers">', ...heads, ...cells, '</div>'].join('\n');
}
