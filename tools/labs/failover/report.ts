import { failoverLab, type FailoverResult, type Spread } from './lab.js';
import type { FailoverRound } from './failover-round.js';
import { renderCounts, whole } from '#pictures/figures.js';
import { describeInvariants } from '#pictures/describe-verdict.js';
import { labReport, type LabReport } from '../shared/report/lab-report.js';

const header =
  'round  primary                   epoch  write gap ms  promoted ms  re-joined ms  acknowledged  lost';

export const failoverReport: LabReport = labReport(failoverLab, {
  summary: 'break the primary repeatedly while customers order, and count the lost orders',
  params: {
    fault: 'kill ends its processes, pause stops them, cut separates it from the network',
    rounds: 'number of failovers',
    synchronous: 'confirmation that a write waits for; unchanged without this option',
    clients: 'customers who order at the same time',
  },
  help:
    'Exit code 1: an acknowledged order was lost although writes are synchronous, an invariant is violated, or a round did\n' +
    'not end. `cut` needs `npx tristate up --network-faults`.',
  steps: {
    'wait-for-servers': ({ round }) => `round ${round}: waiting for all database servers`,
    'wait-for-orders': ({ round }) => `round ${round}: customers order`,
    'break-primary': ({ round, fault, server }) => `round ${round}: ${fault} ${server}`,
    'wait-for-primary': ({ round }) => `round ${round}: waiting for the promotion of a replica`,
    'wait-for-writes': ({ round, server }) => `round ${round}: waiting for writes on ${server}`,
    'wait-for-server': ({ round, server }) => `round ${round}: waiting until ${server} follows`,
    'check-orders': ({ round, orders }) => `round ${round}: looking for ${whole(orders)} orders`,
  },
  heading: () => header,
  act: renderRound,
  result: renderSummary,
  verdicts: {
    'nothing-lost': ({ acknowledged }) => `None of ${whole(acknowledged)} acknowledged orders was lost.`,
    lost: (losses) => `${renderLosses(losses)}, although writes are synchronous.`,
    'lost-asynchronously': (losses) =>
      `${renderLosses(losses)}. The primary acknowledges writes before a replica has them; --synchronous flush waits for one.`,
    invariants: describeInvariants,
  },
});

function renderLosses({ acknowledged, lost }: { acknowledged: number; lost: number }): string {
  return `${whole(lost)} of ${whole(acknowledged)} acknowledged orders ${lost === 1 ? 'was' : 'were'} lost`;
}

function renderRound(act: FailoverRound): string {
  const { round, from, to, epoch, gapMs, promotedMs, rejoinedMs, acknowledged, lost } = act;
  return [
    String(round).padStart(5),
    `${from} → ${to}`.padEnd(24),
    String(epoch).padStart(5),
    whole(gapMs).padStart(12),
    whole(promotedMs).padStart(11),
    whole(rejoinedMs).padStart(12),
    String(acknowledged).padStart(12),
    String(lost).padStart(4),
  ].join('  ');
}

function renderSummary({ summary, notAcknowledged }: FailoverResult): string {
  const { gapMs, promotedMs, rejoinedMs } = summary;
  return [
    `write gap         ${renderSpread(gapMs)}`,
    `promoted          ${renderSpread(promotedMs)}`,
    `re-joined         ${renderSpread(rejoinedMs)}`,
    `not acknowledged  ${renderCounts(notAcknowledged)}`,
  ].join('\n');
}

function renderSpread({ p50, p99, max }: Spread): string {
  return `p50 ${whole(p50)} ms, p99 ${whole(p99)} ms, max ${whole(max)} ms`;
}
