import type { StageFigures } from '#contract/console/evolution.js';
import { drawConfirmedOrders } from '#pictures/confirmed-orders.js';
import { Command } from '../parts/command.js';
import { OutcomeMark } from '../parts/outcome-mark.js';
import { count, duration, language } from '../shell/language.js';
import { Link } from '../shell/link.js';
import { chosen, isComparison, plans } from './chosen-stage.js';
import { texts } from './evolution-texts.js';
import { Picture } from '../parts/picture.js';
import { figuresOf, recording } from './recording.js';
import { storyOf } from './story-texts.js';

const outcomes = ['success', 'failure', 'timeout'] as const;
const mbPerGb = 1_024;

/** Always in seconds, so that stages can be compared. */
const seconds = (ms: number): string => `${(ms / 1_000).toFixed(1)} s`;

/** Recorded figures of all stages. */
export function EvolutionTable() {
  const t = texts();
  const { load, machine, recordedAt } = recording;
  const date = new Intl.DateTimeFormat(language.value, { dateStyle: 'long' }).format(new Date(recordedAt));
  const late = recording.stages.filter(({ wasOnTime }) => !wasOnTime).map(({ stage }) => stage);
  const orders = (load.requestsPerSecond * load.percent.order) / 100;
  return (
    <section class="evolution">
      {isComparison.value ? <h1>{t.heading}</h1> : <h2>{t.heading}</h2>}
      <p>
        {t.load(load.requestsPerSecond, orders, load.seconds)}{' '}
        <span class="muted">{t.recorded(date, machine.cores, Math.round(machine.memoryMb / mbPerGb))}</span>
      </p>
      <table>
        <thead>
          <tr>
            <th scope="col">{t.stage}</th>
            <th scope="col">{t.confirmed}</th>
            <th scope="col">{t.outage}</th>
            <th scope="col">{t.outcomes}</th>
            <th scope="col">{t.latency}</th>
            <th scope="col">{t.processes}</th>
            <th scope="col">{t.memory}</th>
            <th scope="col">{t.invariants}</th>
          </tr>
        </thead>
        <tbody>
          {recording.stages.map((figures) => (
            <Row key={figures.stage} figures={figures} />
          ))}
        </tbody>
      </table>
      {late.length > 0 && <p class="muted">{t.late(late.join(', '))}</p>}
      <Missing />
    </section>
  );
}

function Row({ figures }: { readonly figures: StageFigures }) {
  const t = texts();
  const { stage, maxGapMs, p50Ms, p99Ms, processes, memoryMb, invariants } = figures;
  const plan = plans.value.find(({ number }) => number === stage);
  const outage = seconds(maxGapMs);
  return (
    <tr class={stage === chosen.value?.number && !isComparison.value ? 'chosen' : undefined}>
      <th scope="row">
        <Link to={`/stages/${stage}`}>
          {stage} {plan && <span class="name">{storyOf(plan).name}</span>}
        </Link>
      </th>
      <td class="strip">
        <Picture shape={drawConfirmedOrders(figures, recording.load, t.strip(stage, outage))} />
      </td>
      <td class="outage">{outage}</td>
      <td>
        <Outcomes figures={figures} />
      </td>
      <td>
        {duration(p50Ms)} · {duration(p99Ms)}
      </td>
      <td>{processes}</td>
      <td>{count(memoryMb)} MB</td>
      <td>{invariants.ok ? t.hold : t.broken}</td>
    </tr>
  );
}

function Outcomes({ figures }: { readonly figures: StageFigures }) {
  const t = texts();
  return (
    <span class="stage-outcomes">
      {outcomes.map((outcome) => (
        <span key={outcome} title={t[outcome]}>
          <OutcomeMark outcome={outcome} /> {count(figures.outcomes[outcome])}
        </span>
      ))}
    </span>
  );
}

/** Stages that the recording lacks, and the command that adds them. */
function Missing() {
  const t = texts();
  const missing = plans.value.map(({ number }) => number).filter((stage) => figuresOf(stage) === undefined);
  return (
    <p class="muted">
      {missing.length === 0 ? t.again : t.missing(missing.join(', '))}{' '}
      <Command text="npx tristate evolution --record" /> {t.asFile}{' '}
      <Command text="npx tristate evolution --recorded --html stages.html" />
    </p>
  );
}

/** The recorded outcomes of a stage, below its picture. */
export function RecordedOutcomes({ stage }: { readonly stage: number }) {
  const t = texts();
  const figures = figuresOf(stage);
  if (figures === undefined) return null;
  return (
    <p class="recorded">
      <span class="muted">{t.recordedOn(recording.recordedAt.slice(0, 10))}</span>{' '}
      <Outcomes figures={figures} /> <span>{t.noOrders(seconds(figures.maxGapMs))}</span>
    </p>
  );
}
