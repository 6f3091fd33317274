import { seconds } from '#bootstrap/progress.mjs';
import type { EvolvePhaseView, EvolveRun, EvolveStepView } from '#contract/evolve.js';
import type { EvolveMethod } from '#protocols/evolve/phases.js';
import { summarizeLaws, whole } from './describe-verdict.js';

const methodTexts: Record<EvolveMethod, string> = {
  live: 'the shop stays open',
  'stop-and-copy': 'the shop closes meanwhile',
  unfenced: 'without a fence, so orders are lost',
};

export function describeStep({ from, to, name, method, moves }: EvolveStepView): string[] {
  return [
    `Stage ${from} → ${to} (${name}): ${methodTexts[method]}`,
    ...moves.map((move) => `    ${move.context.padEnd(9)}  ${move.from.join(', ')} → ${move.to.join(', ')}`),
  ];
}

export function describePhase({ name, state, detail, durationMs }: EvolvePhaseView): string {
  const duration = durationMs < 1_000 ? `${durationMs} ms` : seconds(durationMs);
  return `  ${state === 'done' ? '✓' : '✗'} ${name.padEnd(9)} ${duration.padStart(8)}  ${detail}`.trimEnd();
}

export function describeStepEnd({ method, moves, rowsMoved, pauseMs }: EvolveStepView): string {
  const rows = moves.length === 0 ? 'the data stays in place' : `${whole(rowsMoved)} rows moved`;
  return `  ${method === 'stop-and-copy' ? `closed for ${seconds(pauseMs)}` : `pause ${whole(pauseMs)} ms`}, ${rows}`;
}

export function describePlan({ steps, stage }: EvolveRun): string[] {
  if (steps.length === 0) return [`The shop is at stage ${stage} already.`];
  const phases = (step: EvolveStepView): string => `    ${step.phases.map(({ name }) => name).join(' → ')}`;
  return [...steps.flatMap((step) => [...describeStep(step), phases(step), '']), 'Nothing has changed.'];
}

/** @param at the option --state */
export function describeEnd(run: EvolveRun, at: string): string[] {
  const { steps, stage, readOnlyDatabases: readOnly, invariants, error } = run;
  const laws = invariants === undefined ? [] : summarizeLaws(invariants);
  if (steps.length === 0 && error === undefined) return [`The shop is at stage ${stage} already.`, ...laws];
  const taken = steps.filter(({ to }) => to <= stage);
  const longest = (isOutage: boolean): number =>
    Math.max(
      0,
      ...steps
        .filter(({ method }) => (method === 'stop-and-copy') === isOutage)
        .map(({ pauseMs }) => pauseMs),
    );
  const settled = taken.find(({ to }) => to === 10)?.halfDoneOrders;
  return [
    error === undefined
      ? `The shop has evolved from stage ${run.from} to stage ${stage} in ${seconds(run.durationMs)}.`
      : `\n✗ ${error}\nThe shop is at stage ${stage}, with all its data. Run the command again to continue.`,
    '',
    `  rows moved        ${whole(run.rowsMoved)}`,
    ...(longest(false) > 0
      ? [`  longest pause     ${whole(longest(false))} ms, in which requests waited`]
      : []),
    ...(longest(true) > 0 ? [`  longest outage    ${seconds(longest(true))}, in which requests failed`] : []),
    ...(settled === undefined
      ? []
      : [`  half-done orders  ${settled.finished} finished, ${settled.cancelled} cancelled`]),
    ...laws.map((line) => `  invariants        ${line}`),
    ...(readOnly.length === 0
      ? []
      : [
          '',
          `The old databases stay read-only: ${readOnly.join(', ')}.`,
          `Delete them with: npx tristate evolve${at} --delete-old`,
        ]),
    ...(taken.length === 0
      ? []
      : [`After a stop, open this data with: npx tristate up${at} --stage ${stage}`]),
  ];
}
