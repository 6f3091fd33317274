import { useEffect } from 'preact/hooks';
import { isForPage } from '../present/keys.js';
import { navigate, parameter } from '../shell/address.js';
import { StepComparisons } from './before-after.js';
import { Change } from './change.js';
import { chosen, isComparison, loadPlans, planOf } from './chosen-stage.js';
import { Comparison } from './comparison.js';
import { ComparisonSlide } from './comparison-slide.js';
import { EvolutionTable } from './evolution.js';
import { Matrix } from './matrix.js';
import { loadRecording, recording, rowsOf } from './recording.js';
import { RunStage } from './run-stage.js';
import { comparedSteps } from './compared-steps.js';
import { StepEffects } from './step-effects.js';
import { StoryTexts } from './story.js';
import { storyOf } from './story-texts.js';
import { texts } from './texts.js';
import { Timeline } from './timeline.js';
import { useLoad } from '../shell/loading.js';

const steps: Readonly<Record<string, number>> = { ArrowLeft: -1, ArrowRight: 1 };

export function Screen() {
  const problem = useLoad(() => Promise.all([loadPlans(), loadRecording()]));
  useEffect(() => {
    document.addEventListener('keydown', step);
    return () => document.removeEventListener('keydown', step);
  }, []);
  const plan = chosen.value;
  const recorded = recording.value;
  if (plan === undefined || recorded === undefined)
    return <p class="muted">{problem.value ? texts().unavailable : '…'}</p>;
  const compared = comparedSteps(recorded).find(({ name }) => name === parameter('compare'));
  if (compared !== undefined) return <ComparisonSlide step={compared} />;
  if (isComparison.value)
    return (
      <div class="stages">
        <Comparison recording={recorded} />
        <StepComparisons />
        <EvolutionTable recording={recorded} />
      </div>
    );
  return (
    <div class="stages">
      <Timeline />
      <header>
        <h1>
          <span class="muted">{plan.number}</span> {storyOf(plan).name}
        </h1>
        <RunStage plan={plan} />
      </header>
      <Change plan={plan} />
      <StepEffects rows={rowsOf(recorded)} stage={plan.number} />
      <StoryTexts plan={plan} />
      <StepComparisons stage={plan.number} />
      <Matrix recording={recorded} focus={plan.number} />
    </div>
  );
}

/** `←` and `→` go through the stages. */
function step(event: KeyboardEvent): void {
  const by = steps[event.key];
  if (by === undefined || !isForPage(event)) return;
  const next = planOf((isComparison.value ? 0 : (chosen.value?.number ?? 0)) + by);
  if (next === undefined) return;
  event.preventDefault();
  navigate(`/stages/${next.number}`);
}
