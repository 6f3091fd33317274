import { useEffect } from 'preact/hooks';
import type { Timeout } from '#protocols/trace/customer.js';
import { useCue } from '../present/use-cue.js';
import { parameter } from '../shell/address.js';
import { duration } from '../shell/language.js';
import { labelsOf } from './labels.js';
import { whatOf, type Picture, type StepRow } from './picture.js';
import { select, step } from './player.js';
import { tellStep } from './tell.js';
import { labelWords, sentences, texts } from './texts.js';
import { TimeoutSummary } from './timeout-summary.js';

interface ToldStepsProps {
  readonly pictures: readonly Picture[];
  /** For each picture. */
  readonly timeouts: readonly (Timeout | undefined)[];
}

/** The selected step of each order in plain words. Without one, the steps that decide the order. */
export function ToldSteps({ pictures, timeouts }: ToldStepsProps) {
  const decision = parameter('step') === 'decision' ? pictures[0]?.steps.find(isDecision)?.number : undefined;
  useEffect(() => {
    if (decision !== undefined) select(decision);
  }, [decision]);
  // A remote control has no arrow keys. It visits the steps that decide the order, and the last step.
  const steps = pictures[0]?.steps ?? [];
  const next = steps.find((one) => one.number > (step.value ?? 0) && (isTurn(one) || one === steps.at(-1)));
  useCue(parameter('press') === 'next-event' && next !== undefined && (() => select(next.number)));
  return (
    <div class="told" aria-live="polite">
      {pictures.map((picture, index) => (
        <ToldStep key={index} picture={picture} timeout={timeouts[index]} isAlone={pictures.length === 1} />
      ))}
    </div>
  );
}

interface ToldStepProps {
  readonly picture: Picture;
  readonly timeout: Timeout | undefined;
  /** Two orders side by side leave less room. */
  readonly isAlone: boolean;
}

function ToldStep({ picture, timeout, isAlone }: ToldStepProps) {
  const { steps, lanes } = picture;
  if (steps.length === 0) return <p>{texts().none}</p>;
  if (step.value === undefined) return <Summary picture={picture} timeout={timeout} isAlone={isAlone} />;
  const selected = steps[Math.min(step.value, steps.length) - 1];
  if (selected === undefined) return null;
  const names = lanes.flatMap(({ processes }) => processes);
  const what = whatOf(selected);
  return (
    <p>
      <b class="position">
        {selected.number} / {steps.length}
      </b>{' '}
      {emphasise(tellStep(picture, selected, sentences()), names)}
      {what?.kind === 'fault' && !what.point.endsWith('before-receive') && (
        <small class="failpoint muted">
          {texts().failpoint} <code>{what.point}</code>
        </small>
      )}
    </p>
  );
}

/** Names of processes in bold type. */
function emphasise(text: string, names: readonly string[]) {
  return text
    .split(/([\w-]+)/)
    .map((part, index) => (names.includes(part) ? <b key={index}>{part}</b> : part));
}

const maxTurns = 4;

function Summary({ picture, timeout, isAlone }: ToldStepProps) {
  const { steps, startUs, endUs } = picture;
  const turns = steps.filter(isTurn).slice(0, maxTurns);
  return (
    <div>
      {timeout ? (
        <TimeoutSummary timeout={timeout} />
      ) : (
        <p>
          {texts().overview(steps.length, duration((endUs - startUs) / 1_000))}
          {isAlone && sentences().space + texts().keys}
        </p>
      )}
      {isAlone && (
        <p class="turns">
          {turns.map((turn) => (
            <button key={turn.number} type="button" class="quiet" onClick={() => select(turn.number)}>
              <b>{texts().step(turn.number)}</b> {labelsOf(turn, labelWords())[0]}
            </button>
          ))}
        </p>
      )}
    </div>
  );
}

function isDecision({ entry: { step: entry } }: StepRow): boolean {
  if (entry.kind !== 'local') return false;
  const { what } = entry.event;
  return what.kind === 'logged' && /^(commit|abort)/.test(what.record);
}

/** Steps after which the order goes on differently: decisions, faults and takeovers. */
function isTurn({ entry: { step: entry } }: StepRow): boolean {
  if (entry.kind !== 'local') return false;
  const { what } = entry.event;
  if (what.kind === 'logged') return /^(commit|abort|pre-commit)/.test(what.record);
  return /^(fault|crashed|took-over|decided-alone|diverged|no-response)$/.test(what.kind);
}
