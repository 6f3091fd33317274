import type { StagePlan } from '#contract/console/stage-plans.js';
import { Link } from '../shell/link.js';
import { storyOf } from './story-texts.js';
import { texts } from './texts.js';

const sentences = ['pressure', 'change', 'gain', 'newProblem'] as const;

/** The stage that solves the new problem of a stage. The lag of replicas, index and cache remains. */
const solvedAt: Readonly<Record<number, number>> = { 1: 2, 2: 3, 3: 4, 4: 5, 8: 10, 9: 10 };

/** The pressure, the change, its gain and its new problem. */
export function StoryTexts({ plan }: { readonly plan: StagePlan }) {
  const t = texts();
  const story = storyOf(plan);
  const next = solvedAt[plan.number];
  return (
    <dl class="story">
      {sentences.map((name) => (
        <div key={name}>
          <dt>{t[name]}</dt>
          <dd>
            {story[name]}{' '}
            {name === 'newProblem' && next !== undefined && (
              <Link to={`/stages/${next}`}>{plan.number === 1 ? t.partlyNext : t.next(next)}</Link>
            )}
          </dd>
        </div>
      ))}
    </dl>
  );
}
