import { describeProblem } from '../shell/problem-texts.js';
import { path } from '../shell/address.js';
import { translations } from '../shell/language.js';
import { kinds, kindsProblem } from '../runs/run-store.js';
import { LabList } from './lab-list.js';
import { LabPage } from './lab-page.js';
import { viewOf } from './lab-views.js';

const texts = translations(
  { loading: 'Loading the labs …', unknown: 'There is no lab of this name.' },
  { loading: '正在加载专题……', unknown: '没有这个名称的专题。' },
);

export function Screen() {
  const [, , id = ''] = path.value.split('/');
  const { Screen: OwnScreen } = viewOf({ id, summary: '' });
  if (OwnScreen !== undefined) return <OwnScreen key={id} />;
  const labs = kinds.value;
  if (labs === undefined)
    return (
      <p class="muted">
        {kindsProblem.value === undefined ? texts().loading : describeProblem(kindsProblem.value)}
      </p>
    );
  if (id === '') return <LabList kinds={labs} />;
  const kind = labs.find((one) => one.id === id);
  return kind === undefined ? <p>{texts().unknown}</p> : <LabPage key={id} kind={kind} />;
}
