import { signal } from '@preact/signals';
import type { JSX } from 'preact';
import type { ShippedExperiment } from '#contract/console/experiment-runs.js';
import { StrategiesLink } from '../parts/strategies-link.js';
import { path } from '../shell/address.js';
import { call } from '../shell/api.js';
import { Link } from '../shell/link.js';
import { activeRun } from '../shell/live.js';
import { describeProblem } from '../shell/problem-texts.js';
import { ExperimentPage } from './experiment-page.js';
import { isRunOf } from './experiment-run.js';
import { texts, textsOf } from './texts.js';
import { useLoad } from '../shell/loading.js';

const shipped = signal<readonly ShippedExperiment[] | undefined>(undefined);

export function Screen(): JSX.Element {
  const t = texts();
  const problem = useLoad(async () => {
    shipped.value = await call<readonly ShippedExperiment[]>('GET', '/api/experiments');
  });
  const [, , name = ''] = path.value.split('/');
  const all = shipped.value;
  if (all === undefined)
    return <p class="muted">{problem.value === undefined ? t.loading : describeProblem(problem.value)}</p>;
  const experiment = all.find((one) => one.name === name);
  if (experiment !== undefined) return <ExperimentPage key={name} experiment={experiment} />;
  return (
    <div class="experiment-list">
      <h1>{t.heading}</h1>
      {name === '' ? <p class="muted">{t.explanation}</p> : <p role="alert">{t.unknown}</p>}
      <p>
        <StrategiesLink />
      </p>
      {Object.entries(t.groups).map(([group, title]) => (
        <Group key={group} title={title} experiments={all.filter((one) => one.group === group)} />
      ))}
    </div>
  );
}

interface GroupProps {
  readonly title: string;
  readonly experiments: readonly ShippedExperiment[];
}

function Group({ title, experiments }: GroupProps): JSX.Element {
  return (
    <section>
      <h2>{title}</h2>
      <ul>
        {experiments.map((experiment) => (
          <li key={experiment.name}>
            <Link to={`/experiments/${experiment.name}`}>
              {textsOf(experiment).question}
              <span class="muted">
                {experiment.name} · ~{experiment.estimatedMinutes} {texts().minutes}{' '}
                {isRunOf(experiment.name, activeRun.value) && <b>{texts().running}</b>}
              </span>
            </Link>
          </li>
        ))}
      </ul>
    </section>
  );
}
