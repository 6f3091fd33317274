import type { Outcome } from '#contract/console/attempt-outcome.js';

/** Disc, diamond or dashed ring: the outcomes differ without colour too. */
export function OutcomeMark({
  outcome,
  size = '1em',
}: {
  readonly outcome: Outcome;
  readonly size?: string;
}) {
  return (
    <svg class={`mark ${outcome}`} width={size} height={size} viewBox="0 0 24 24" aria-hidden="true">
      {outcome === 'success' && <circle cx="12" cy="12" r="10" class="filled" />}
      {outcome === 'failure' && <path d="M12 0.6 23.4 12 12 23.4 0.6 12z" class="filled" />}
      {outcome === 'timeout' && <circle cx="12" cy="12" r="9.6" class="hollow" />}
    </svg>
  );
}
