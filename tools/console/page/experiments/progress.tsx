import type { JSX } from 'preact';
import type { RunState } from '#contract/console/runs.js';
import { progressInChinese } from '#rendering/chinese-details.js';
import { isActive } from '../shell/live.js';
import { eventsOf } from './experiment-run.js';
import { Phrase } from './phrase.js';
import { texts } from './texts.js';
import { OriginalText } from '../parts/original-text.js';

/** The trial and the phase of a run, or why it has no result. */
export function Progress({ run }: { readonly run: RunState }): JSX.Element {
  const t = texts();
  const [unfinished] = eventsOf(run, 'unfinished');
  const hasResult = eventsOf(run, 'report').length > 0;
  return (
    <div class="experiment-progress">
      {eventsOf(run, 'notice').map(({ text, zh }) => (
        <p key={text} class="trial-warning">
          <Phrase text={text} zh={zh} />
        </p>
      ))}
      {isActive(run) && !hasResult && <Trial run={run} />}
      {run.state === 'stopped' && <p role="status">{t.stopped}</p>}
      {run.state === 'failed' && !hasResult && (
        <p role="alert">
          {t.unfinished} <OriginalText text={unfinished?.error ?? run.error} />
        </p>
      )}
    </div>
  );
}

function Trial({ run }: { readonly run: RunState }): JSX.Element | null {
  const t = texts();
  const trial = eventsOf(run, 'trial').at(-1);
  if (trial === undefined) return null;
  const phase = run.events.at(-1)?.code === 'phase' ? eventsOf(run, 'phase').at(-1) : undefined;
  return (
    <>
      <p role="status">
        <b>{t.trial(trial.number, trial.of)}</b> · <span translate={false}>{trial.variant}</span> ·{' '}
        {t.round(trial.round)}
      </p>
      <ol aria-hidden="true">
        {Array.from({ length: trial.of }, (_, index) => (
          <li
            key={index}
            class={index + 1 < trial.number ? 'done' : index < trial.number ? 'current' : undefined}
          />
        ))}
      </ol>
      {phase !== undefined && (
        <p data-phase={phase.phase}>
          {t.phases[phase.phase]}{' '}
          <span class="muted">
            <Phrase text={phase.detail} zh={progressInChinese(phase.zh ?? phase.detail)} />
          </span>
        </p>
      )}
    </>
  );
}
