import { describeProblem } from '../shell/problem-texts.js';
import { path } from '../shell/address.js';
import { translations } from '../shell/language.js';
import { lazy } from '../parts/lazy.js';
import { kinds, kindsProblem } from '../runs/run-store.js';
import { LabList } from './lab-list.js';
import { LabPage } from './lab-page.js';

const texts = translations(
  { loading: 'Loading the labs …', unknown: 'There is no lab of this name.' },
  { loading: '正在加载专题……', unknown: '没有这个名称的专题。' },
);

const HeartbeatSimulation = lazy(
  async () => (await import('#labs/heartbeat/view/heartbeat-simulation.js')).HeartbeatSimulation,
);

export function Screen() {
  const [, , id] = path.value.split('/');
  if (id === 'heartbeat') return <HeartbeatSimulation />;
  const labs = kinds.value;
  if (labs === undefined)
    return (
      <p class="muted">
        {kindsProblem.value === undefined ? texts().loading : describeProblem(kindsProblem.value)}
      </p>
    );
  if (id === undefined || id === '') return <LabList kinds={labs} />;
  const kind = labs.find((one) => one.id === id);
  return kind === undefined ? <p>{texts().unknown}</p> : <LabPage key={id} kind={kind} />;
}
