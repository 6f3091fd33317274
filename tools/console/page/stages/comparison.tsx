import type { JSX } from 'preact';
import { capacityRowsOf } from '#pictures/capacity.js';
import { countShops } from '#pictures/ladder.js';
import { Command } from '../parts/command.js';
import { parameter } from '../shell/address.js';
import { language } from '../shell/language.js';
import { Link } from '../shell/link.js';
import { Ladder } from './capacity.js';
import { texts as capacityTexts } from './capacity-texts.js';
import { plans } from './chosen-stage.js';
import { Matrix } from './matrix.js';
import { texts } from './matrix-texts.js';
import type { Recording } from './recording.js';

const mbPerGb = 1_024;

interface Props {
  readonly recording: Recording;
}

/**
 * Compares the stages in two tables: their measured capacity, and how they cope with load and faults ("pressures").
 * Presentation mode has room for only one table, which the URL selects.
 */
export function Comparison({ recording }: Props): JSX.Element {
  const { matrix, capacity } = recording;
  if (capacity === undefined) return <Pressures recording={recording} />;
  const isPresenting = parameter('present') !== undefined;
  const namesPressure = matrix.some(({ id }) => (parameter('rows') ?? parameter('cell'))?.startsWith(id));
  if (isPresenting && (namesPressure || parameter('focus'))) return <Pressures recording={recording} />;
  const t = capacityTexts();
  return (
    <>
      <section class="stage-comparison">
        <header>
          <h1>{t.heading}</h1>
          {isPresenting && <Link to={`/stages/all?rows=${matrix.at(-1)?.id}`}>{texts().pressures} →</Link>}
        </header>
        <Ladder rows={capacityRowsOf(recording)} />
        <p class="muted">{t.method(countShops(capacity))}</p>
        <p class="muted hint">
          {t.workload(capacity.workload)} {describeOrigin(capacity)}
        </p>
      </section>
      {!isPresenting && <Pressures recording={recording} heading="h2" />}
    </>
  );
}

function describeOrigin({ recordedAt, machine }: Pick<Recording, 'recordedAt' | 'machine'>): string {
  const date = new Intl.DateTimeFormat(language.value, { dateStyle: 'long' }).format(new Date(recordedAt));
  return texts().recorded(date, machine.cores, Math.round(machine.memoryMb / mbPerGb));
}

/** The matrix of all stages, with its legend and its origin. */
function Pressures({
  recording,
  heading: Heading = 'h1',
}: Props & { readonly heading?: 'h1' | 'h2' }): JSX.Element {
  const t = texts();
  const { version, stages, matrix } = recording;
  const missing = plans.value.flatMap(({ number }) =>
    stages.some(({ stage }) => stage === number) ? [] : number,
  );
  const hasDoubts = matrix.some(({ cells }) => cells.some(({ rating }) => rating === 'doubtful'));
  return (
    <section class="stage-comparison">
      <header>
        <Heading>{t.heading}</Heading>
        <p>
          <span class="rating good">{t.withstands}</span> <span class="rating bad">{t.suffers}</span>{' '}
          <span class="rating cured">{t.legend.cured}</span>{' '}
          <span class="rating broken">{t.legend.broken}</span>
        </p>
      </header>
      <Matrix recording={recording} focus={Number(parameter('focus'))} />
      <p class="muted">
        {t.method(version)} {hasDoubts && `· ${t.doubtful}`}
      </p>
      <p class="muted hint">
        {t.opens} {describeOrigin(recording)} {missing.length === 0 ? t.again : t.missing(missing.join(', '))}{' '}
        <Command text="npx tristate evolution --record" /> {t.asFile}{' '}
        <Command text="npx tristate evolution --recorded --html stages.html" />
      </p>
    </section>
  );
}
