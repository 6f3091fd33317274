import { Link } from '../shell/link.js';
import { shop } from '../shell/live.js';
import { chosen, plans } from './chosen-stage.js';
import { storyOf } from './story-texts.js';
import { texts } from './texts.js';

/** All stages in a row, with a mark at the running one. */
export function Timeline({ screen = 'stages' }: { readonly screen?: 'stages' | 'grow' }) {
  const t = texts();
  const running = shop.value?.stage;
  return (
    <nav class="timeline" aria-label={t.timeline}>
      <ol>
        {plans.value.map((plan) => (
          <li key={plan.number}>
            <Link to={`/${screen}/${plan.number}`} isCurrent={plan === chosen.value}>
              <b>{plan.number}</b>
              <span class="name">{storyOf(plan).name}</span>
              {plan.number === running && <span class="running">{t.running}</span>}
            </Link>
          </li>
        ))}
      </ol>
    </nav>
  );
}
