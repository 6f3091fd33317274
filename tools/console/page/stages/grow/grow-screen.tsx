import type { JSX } from 'preact';
import type { StagePlan } from '#contract/console/stage-plans.js';
import { Command } from '../../parts/command.js';
import { RecordingButton, RecordingMark } from '../../parts/recording.js';
import { holdPage, useCue } from '../../present/use-cue.js';
import { parameter, path, setParameters } from '../../shell/address.js';
import { evolveRun, sales, shop } from '../../shell/live.js';
import { language } from '../../shell/language.js';
import { Link } from '../../shell/link.js';
import { isOperator } from '../../shell/session.js';
import { StepComparisons } from '../before-after.js';
import { Change } from '../change.js';
import { chosen, loadPlans, planOf } from '../chosen-stage.js';
import { comparedSteps } from '../compared-steps.js';
import { Conditions } from '../conditions.js';
import { loadRecordingForSlides, recording as measured } from '../recording.js';
import { texts as stageTexts } from '../texts.js';
import { Timeline } from '../timeline.js';
import { useTraffic } from '../../topology/use-traffic.js';
import { Finale } from './finale.js';
import { Progress } from './progress.js';
import { SalesPanel } from './sales.js';
import { slideOf } from './slides.js';
import { Title } from './title.js';
import { cancelGrowth, startGrowth } from './start-growth.js';
import { newShopCommand, texts } from './texts.js';
import { hasRecording, recording, useScene, type ShownScene } from './use-scene.js';
import { RecordedSales } from '../../shell/exported-parts.js';
import { OriginalText } from '../../parts/original-text.js';
import { isExported } from '../../shell/exported.js';
import { useLoad } from '../../shell/loading.js';

/** `/grow/8`: the running shop evolves to a stage, while visitors keep buying. */
export function Screen(): JSX.Element {
  const problem = useLoad(loadPlans);
  // Without the recording, a slide omits its figures.
  useLoad(loadRecordingForSlides);
  const isTitle = path.value === '/grow/title';
  useTraffic(isOperator.value && !isTitle);
  const run = evolveRun.value;
  // Without a stage in the address, the page follows a run of any page or terminal.
  const isFollowing = !/\d/.test(path.value) && run !== undefined;
  const plan = isFollowing ? planOf(run.to) : chosen.value;
  if (isTitle) return <Title />;
  if (path.value === '/grow/end') return <Finale />;
  if (plan === undefined) return <p class="muted">{problem.value ? stageTexts().unavailable : '…'}</p>;
  return <Way key={plan.number} target={plan} />;
}

function Way({ target }: { readonly target: StagePlan }): JSX.Element {
  const to = target.number;
  const scene = useScene(to);
  const { state, stage, step, recordingReason } = scene;
  // A run of several steps tells the story of the present one.
  const told = planOf(step?.to ?? to) ?? target;
  const slide = slideOf(told.number, language.value, measured.value ?? {});
  const compared = comparedSteps(measured.value ?? {}).filter(({ name }) => slide.sources.includes(name));
  const isTaken = stage === told.number;
  // The pain belongs to the picture of the stage just before the step.
  const callout = isTaken ? slide.gain : stage === told.number - 1 ? slide.pain : undefined;
  return (
    <div class="stages grow" data-state={state} data-stage={stage}>
      <Timeline screen="grow" />
      <header>
        <h1>
          <span class="muted">{told.number === 1 ? 1 : `${step?.from ?? stage} → ${told.number}`}</span>{' '}
          {slide.heading}
        </h1>
        <Buttons to={to} scene={scene} />
      </header>
      <Problem to={to} scene={scene} />
      <div class={recordingReason === undefined ? 'scene' : 'scene recorded'}>
        {recordingReason !== undefined && !isExported && (
          <RecordingMark recordedAt={recording.recordedAt} reason={recordingReason} />
        )}
        <Change plan={planOf(stage) ?? target} marksNew={isTaken} callout={callout} />
        <Progress scene={scene} to={to} />
      </div>
      <dl class={isTaken ? 'story' : 'story before-step'}>
        {slide.beats.map(({ kind, figure, text }) => (
          <div key={kind} class={kind}>
            <dt>{texts().beats[kind]}</dt>
            <dd>
              <b>{figure}</b> {text}
            </dd>
          </div>
        ))}
      </dl>
      {isExported ? (
        <RecordedSales stage={stage} step={step} />
      ) : (
        <SalesPanel sales={sales.value} stage={shop.value?.stage} />
      )}
      <Conditions steps={compared} />
      <StepComparisons stage={told.number} />
    </div>
  );
}

interface SceneProps {
  readonly to: number;
  readonly scene: ShownScene;
}

function Buttons({ to, scene: { state, isBusy, recordingReason, skipRecording } }: SceneProps): JSX.Element {
  const t = texts();
  const isAsked = recordingReason === 'asked';
  const isDone = state === 'done' && (isExported || recordingReason === undefined);
  const isPast = (shop.value?.stage ?? 0) >= to;
  // In a presentation, the recording follows a refusal.
  const canAsk = isExported || parameter('present') !== undefined || (isOperator.value && !isPast);
  const grow = (): void => (isExported ? setParameters({ recording: '' }) : void startGrowth(to));
  // The remote control waits for a live step. If that step is slow or fails, its recording takes over.
  const proceed = recordingReason !== undefined ? skipRecording : isBusy ? holdPage : grow;
  useCue(state !== 'done' && proceed);
  const isOnlyRecorded = !canAsk && !isBusy && hasRecording(to);
  return (
    <div class="grow-buttons">
      {hasRecording(to) && !isDone && !isExported && <RecordingButton isFirst={isOnlyRecorded} />}
      {isBusy && isOperator.value && (
        <button type="button" class="cancel" onClick={cancelGrowth}>
          {t.cancel}
        </button>
      )}
      {!isDone && !isAsked && !isOnlyRecorded && (
        <button type="button" class="primary" disabled={isBusy || !canAsk} onClick={grow}>
          {isBusy ? t.growing : t.grow(to)}
        </button>
      )}
      {(isDone || isAsked) && planOf(to + 1) !== undefined && (
        <Link to={`/grow/${to + 1}`}>{t.next(to + 1)}</Link>
      )}
    </div>
  );
}

/** Why the shop does not grow. */
function Problem({ to, scene: { state, problem } }: SceneProps): JSX.Element | null {
  const stage = shop.value?.stage ?? 0;
  if (problem !== undefined)
    return (
      <p class="obstacle" role="alert">
        <OriginalText text={problem} />
      </p>
    );
  if (state !== 'ready' || isExported) return null;
  if (stage >= to)
    return (
      <p class="obstacle">
        {texts().passed(stage)} <Command text={newShopCommand} />
      </p>
    );
  return isOperator.value ? null : <p class="obstacle">{stageTexts().operatorOnly}</p>;
}
