import { judgeAct, type CapAct, capLab } from './lab.js';
import { counted } from '#pictures/counted.js';
import { alignColumns } from '#pictures/text-table.js';
import { renderCounts, whole } from '#pictures/figures.js';
import { labReport, type LabReport } from '../shared/report/lab-report.js';

export const capReport: LabReport = labReport(capLab, {
  summary: 'cut off the replicas, kill the primary, and count rejected and lost orders',
  params: {
    seconds: 'time without a replica',
    clients: 'customers who order at the same time',
  },
  steps: {
    'wait-for-servers': ({ synchronous }) => `${synchronous}: waiting for all database servers`,
    'wait-for-orders': ({ synchronous }) => `${synchronous}: customers order`,
    'cut-replicas': ({ synchronous, by }) =>
      by === 'network'
        ? `${synchronous}: cutting the network to the replicas`
        : `${synchronous}: pausing the replicas, which the primary cannot distinguish from a cut network`,
    'kill-primary': ({ synchronous, server }) =>
      `${synchronous}: killing ${server}, reconnecting the replicas`,
    'wait-for-primary': ({ synchronous }) => `${synchronous}: waiting for the promotion of a replica`,
    'wait-for-replicas': ({ synchronous }) => `${synchronous}: waiting until all replicas follow`,
    'check-orders': ({ synchronous }) => `${synchronous}: looking for each accepted order`,
  },
  result: ({ acts }) => renderActs(acts),
  json: ({ acts }) => ({ acts: acts.map((act) => ({ ...act, verdict: describeVerdict(act) })) }),
  verdicts: {
    consistent: ({ refused, seconds }) =>
      `CP stays consistent: ${counted(refused, 'order was', 'orders were')} rejected in ${seconds} s without a replica, and no accepted order was lost.`,
    inconsistent: ({ lost }) =>
      `CP is not consistent: ${counted(lost, 'acknowledged order was', 'acknowledged orders were')} lost.`,
    available: ({ accepted, lost, seconds }) =>
      `AP stays available: ${counted(accepted, 'order was', 'orders were')} accepted in ${seconds} s without a replica, and ` +
      (lost === 0
        ? 'none of them was lost in this run.'
        : `${counted(lost, 'of them was lost, although it', 'of them were lost, although each')} had been answered with 201.`),
  },
  // The exported page replays a recording.
  exported: { omittedParams: ['seconds', 'clients'] },
});

function describeVerdict(act: CapAct): string {
  const verdict = judgeAct(act);
  return capReport.verdicts[verdict.code]?.(verdict) ?? '';
}

/** A column for each mode. */
function renderActs(acts: readonly CapAct[]): string {
  const row = (title: string, cell: (act: CapAct) => string): string[] => [title, ...acts.map(cell)];
  return alignColumns([
    row('', ({ synchronous }) => `${synchronous === 'none' ? 'AP' : 'CP'} (synchronous ${synchronous})`),
    row('accepted while cut off', ({ accepted }) => whole(accepted)),
    row('rejected', ({ refused }) => renderCounts(refused)),
    row('first rejection after', ({ firstRefusalMs }) =>
      firstRefusalMs === null ? '-' : `${whole(firstRefusalMs)} ms`,
    ),
    row('outcome unknown', ({ unknown }) => renderCounts(unknown)),
    row('failover', ({ from, to }) => `${from} → ${to}`),
    row('lost of the accepted', ({ lost }) => whole(lost)),
    row('lost from before the cut', ({ lostBefore }) => whole(lostBefore)),
  ]).join('\n');
}
