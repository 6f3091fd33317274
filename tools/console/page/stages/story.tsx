import type { StagePlan } from '#contract/console/stage-plans.js';
import { Link } from '../shell/link.js';
import { planOf } from './chosen-stage.js';
import { storyOf } from './story-texts.js';
import { texts } from './texts.js';

const sentences = ['pressure', 'change', 'gain', 'newProblem'] as const;

/** The pressure, the change, its gain and the problem that leads to the next stage. */
export function StoryTexts({ plan }: { readonly plan: StagePlan }) {
  const t = texts();
  const story = storyOf(plan);
  const next = planOf(plan.number + 1);
  return (
    <dl class="story">
      {sentences.map((name) => (
        <div key={name}>
          <dt>{t[name]}</dt>
          <dd>
            {story[name]}{' '}
            {name === 'newProblem' && next !== undefined && (
              <Link to={`/stages/${next.number}`}>{t.next(next.number)}</Link>
            )}
          </dd>
        </div>
      ))}
    </dl>
  );
}
