import type { JSX } from 'preact';
import { Command } from '../parts/command.js';
import { parameter } from '../shell/address.js';
import { language } from '../shell/language.js';
import { plans } from './chosen-stage.js';
import { Matrix } from './matrix.js';
import { texts } from './matrix-texts.js';
import type { Recording } from './recording.js';

const mbPerGb = 1_024;

function describeOrigin({ recordedAt, machine, version }: Recording): string {
  const date = new Intl.DateTimeFormat(language.value, { dateStyle: 'long' }).format(new Date(recordedAt));
  return texts().recorded(date, machine.cores, Math.round(machine.memoryMb / mbPerGb), version);
}

/** The matrix of all stages, with its legend and its origin. */
export function Comparison({ recording }: { readonly recording: Recording }): JSX.Element {
  const t = texts();
  const { stages, matrix } = recording;
  const missing = plans.value.flatMap(({ number }) =>
    stages.some(({ stage }) => stage === number) ? [] : number,
  );
  const hasDoubts = matrix.some(({ cells }) => cells.some(({ rating }) => rating === 'doubtful'));
  return (
    <section class="stage-comparison">
      <header>
        <h1>{t.heading}</h1>
        <p>
          <span class="rating good">{t.withstands}</span> <span class="rating bad">{t.suffers}</span>{' '}
          <span class="rating cured">{t.legend.cured}</span>{' '}
          <span class="rating broken">{t.legend.broken}</span>
        </p>
      </header>
      <Matrix recording={recording} focus={Number(parameter('focus'))} />
      <p class="muted">
        {t.method} {hasDoubts && `· ${t.doubtful}`}
      </p>
      <p class="muted hint">
        {t.opens} {describeOrigin(recording)} {missing.length === 0 ? t.again : t.missing(missing.join(', '))}{' '}
        <Command text="npx tristate evolution --record" /> {t.asFile}{' '}
        <Command text="npx tristate evolution --recorded --html stages.html" />
      </p>
    </section>
  );
}
