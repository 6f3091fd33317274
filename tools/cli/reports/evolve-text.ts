import { seconds } from '#bootstrap/shared/progress.mjs';
import {
  type DeleteOldReply,
  type EvolveOutage,
  type EvolvePhaseView,
  type EvolveRun,
  type EvolveServers,
  type EvolveStepView,
} from '#contract/evolve.js';
import type { EvolveMethod } from '#protocols/evolve/phases.js';
import { summarizeInvariants, whole } from '#rendering/describe-verdict.js';

const methodTexts: Record<EvolveMethod, string> = {
  live: 'without downtime',
  'stop-and-copy': 'with downtime',
  unfenced: 'without a write block, so orders are lost',
};

const firstStageWithNginx = 4;

export function describeStep({ from, to, name, method, moves }: EvolveStepView): string[] {
  return [
    `Stage ${from} → ${to} (${name}): ${methodTexts[method]}`,
    ...moves.map((move) => `    ${move.context.padEnd(9)}  ${move.from.join(', ')} → ${move.to.join(', ')}`),
  ];
}

export function describePhase({ name, state, detail, isHeldUp, durationMs }: EvolvePhaseView): string {
  const duration = durationMs < 1_000 ? `${durationMs} ms` : seconds(durationMs);
  return `  ${state === 'done' ? '✓' : '✗'} ${name.padEnd(9)} ${duration.padStart(8)}  ${isHeldUp === true ? '' : detail}`.trimEnd();
}

export function describeStepEnd({ method, moves, rowsMoved, pauseMs }: EvolveStepView): string {
  const rows = moves.length === 0 ? 'the data stays in place' : `${whole(rowsMoved)} rows moved`;
  return `  ${method === 'stop-and-copy' ? `down for ${seconds(pauseMs)}` : `requests were held for ${whole(pauseMs)} ms`}, ${rows}`;
}

/** The user's values and objects that the run does not take along. Ends with an empty line. */
export function describeWarnings({ notices = [], ownObjects = [] }: EvolveRun): string[] {
  const lines = [
    ...notices.map((notice) => `! ${notice}`),
    ...(ownObjects.length === 0
      ? []
      : [
          '! These objects of your own are not copied, and stay in the old databases:',
          ...ownObjects.map((one) => `    ${one}`),
        ]),
  ];
  return lines.length === 0 ? [] : [...lines, ''];
}

export function describePlan(run: EvolveRun): string[] {
  const { steps, stage, otherData = [] } = run;
  const phases = (step: EvolveStepView): string => `    ${step.phases.map(({ name }) => name).join(' → ')}`;
  return [
    ...steps.flatMap((step) => [...describeStep(step), phases(step), '']),
    ...describeWarnings(run),
    steps.length === 0 ? `The shop is at stage ${stage} already.` : 'Nothing has changed.',
    ...paragraph(otherData),
  ];
}

/** @param at the option --state */
export function describeEnd(run: EvolveRun, at: string): string[] {
  const { steps, stage, readOnlyDatabases: readOnly, invariants, error, upCommand, otherData = [] } = run;
  const invariantLines = invariants === undefined ? [] : summarizeInvariants(invariants);
  const hasActed = steps.length > 0 || run.canWrite !== undefined;
  const servers = run.servers === undefined ? [] : describeServers(run.servers);
  if (!hasActed && error === undefined)
    return [
      `The shop is at stage ${stage} already.`,
      ...servers.map(describeRow),
      ...invariantLines,
      ...paragraph(otherData),
    ];
  const rows = [
    ...describeFigures(run),
    ...servers,
    ...invariantLines.map((line): Row => ['invariants', line]),
  ];
  return [
    ...describeOutcome(run, at),
    '',
    ...rows.map(describeRow),
    ...paragraph(steps.flatMap(({ kept = [] }) => kept)),
    ...paragraph([
      ...(readOnly.length === 0
        ? []
        : [
            `The old databases stay read-only: ${readOnly.join(', ')}.`,
            `Delete them with: npx tristate evolve${at} --delete-old`,
          ]),
      ...(upCommand === undefined ? [] : [`After a stop, open this data with: ${upCommand}`]),
    ]),
    ...paragraph(otherData),
  ];
}

export function describeDeletion({
  deleted,
  ownObjects = [],
  kept = [],
  otherData = [],
}: Exclude<DeleteOldReply, { refused: string }>): string[] {
  return [
    ...(deleted.length > 0 ? [`Deleted ${deleted.join(', ')}.`] : []),
    ...(deleted.length + kept.length === 0 ? ['There are no old databases.'] : []),
    ...ownObjects.map((one) => `  with your ${one}`),
    ...kept,
    ...paragraph(otherData),
  ];
}

function describeOutcome(
  { from, stage, error, durationMs, canWrite, upCommand }: EvolveRun,
  at: string,
): string[] {
  if (error === undefined && from === stage) return [`The shop has started again, at stage ${stage}.`];
  if (error === undefined)
    return [`The shop has evolved from stage ${from} to stage ${stage} in ${seconds(durationMs)}.`];
  const advice =
    canWrite === false
      ? `Restart it with:\n  npx tristate down${at} && ${upCommand}`
      : 'Run the command again to continue.';
  return ['', `✗ ${error}`, `The shop is at stage ${stage}, with all its data. ${advice}`];
}

type Row = readonly [name: string, text: string];

function describeRow([name, text]: Row): string {
  return `  ${name.padEnd(18)}${text}`;
}

function describeServers({ layout, clusters }: EvolveServers): Row[] {
  // For example `flush`, or `flush (account); none (inventory, orders)` if the clusters differ.
  const describe = (key: 'replicas' | 'synchronous' | 'failover'): string => {
    const settings = [...new Set(clusters.map((cluster) => cluster[key]))];
    if (settings.length === 1) return String(settings[0]);
    const namesWith = (setting: unknown): string[] =>
      clusters.filter((cluster) => cluster[key] === setting).map(({ name }) => name);
    return settings.map((setting) => `${setting} (${namesWith(setting).join(', ')})`).join('; ');
  };
  const hasFailover = clusters.some(({ failover }) => failover !== undefined);
  return [
    ['layout', layout === 'shared' ? layout : `${layout}, ${clusters.length} clusters`],
    ['replicas', describe('replicas')],
    ['synchronous', describe('synchronous')],
    ...(hasFailover ? [['failover', describe('failover')] as const] : []),
  ];
}

function describeFigures(run: EvolveRun): Row[] {
  const { steps, stage, rowsMoved, outages = [], orders, canWrite } = run;
  const pauseMs = Math.max(
    0,
    ...steps.filter(({ method }) => method !== 'stop-and-copy').map((step) => step.pauseMs),
  );
  const settled = steps.find(({ to }) => to === 10 && to <= stage)?.halfDoneOrders;
  const rows: (readonly [string, string | false | undefined])[] = [
    ['rows moved', whole(rowsMoved)],
    ['longest pause', pauseMs > 0 && `${whole(pauseMs)} ms, in which requests waited`],
    ['outages', describeOutages(outages)],
    ['failed requests', describeFailedRequests(run)],
    [
      'aborted orders',
      orders !== undefined &&
        orders.aborted > 0 &&
        `${whole(orders.aborted)}, rejected with 409 because a service was too slow`,
    ],
    ['PENDING orders', orders && describePending(orders.pending, stage)],
    ['half-done orders', settled && `${settled.finished} finished, ${settled.cancelled} cancelled`],
    [
      'writes',
      canWrite === undefined
        ? undefined
        : canWrite
          ? '✓ smoke-test orders were written, and removed again'
          : '✗ smoke-test orders have failed',
    ],
  ];
  return rows.filter((row): row is Row => typeof row[1] === 'string');
}

const outageTexts: Record<EvolveOutage['cause'], string> = {
  step: 'down for a step',
  restart: 'restart of the shop',
  database: 'database down',
};

function describeOutages(outages: readonly EvolveOutage[]): string {
  if (outages.length === 0) return 'none';
  const sumMs = outages.reduce((sum, { durationMs }) => sum + durationMs, 0);
  const causes = Object.entries(outageTexts).flatMap(([cause, text]) => {
    const times = outages.filter((one) => one.cause === cause).map(({ durationMs }) => seconds(durationMs));
    return times.length === 0 ? [] : `${text}: ${times.join(', ')}`;
  });
  return `${outages.length}, ${seconds(sumMs)} in all (${causes.join('; ')})`;
}

function describeFailedRequests({ failedRequests, steps, outages = [] }: EvolveRun): string {
  if (failedRequests === undefined) return 'not counted, since this stage has no nginx';
  const counts = Object.entries(failedRequests);
  const total = counts.reduce((sum, [, count]) => sum + count, 0);
  const counted =
    total === 0
      ? 'none'
      : `${whole(total)} (${counts.map(([status, count]) => `${whole(count)} × ${status}`).join(', ')})`;
  const wasBlind =
    steps.some(({ from }) => from < firstStageWithNginx) || outages.some(({ cause }) => cause === 'restart');
  return wasBlind ? `${counted} at nginx, and all that came in an outage without nginx` : counted;
}

function describePending(count: number, stage: number): string {
  if (count === 0) return 'none';
  return `${whole(count)}, which ${stage === 10 ? 'the coordinator finishes' : 'a retry by the customer or the step to stage 10 finishes'}`;
}

function paragraph(lines: readonly string[]): string[] {
  return lines.length === 0 ? [] : ['', ...lines];
}
