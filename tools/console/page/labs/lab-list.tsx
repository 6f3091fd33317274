import type { RunKind } from '#contract/console/run-kinds.js';
import { describeNeed } from '../runs/run-controls.js';
import { translations } from '../shell/language.js';
import { Link } from '../shell/link.js';
import { activeRun } from '../shell/live.js';
import { inOrder, viewOf } from './lab-views.js';
import { hasRecording } from './use-recorded-run.js';
import { isExported } from '../shell/exported.js';

const texts = translations(
  {
    heading: 'Labs on the running shop',
    running: 'runs now',
    exported: 'Labs in your browser',
    simulated: 'simulated',
    recorded: 'recorded',
  },
  {
    heading: '在运行中的商店上演示各个专题',
    running: '正在运行',
    exported: '在浏览器中演示各个专题',
    simulated: '模拟',
    recorded: '录像',
  },
);

/** All labs with their questions. */
export function LabList({ kinds }: { readonly kinds: readonly RunKind[] }) {
  const t = texts();
  return (
    <div class="lab-list">
      <h1>{isExported ? t.exported : t.heading}</h1>
      <ul>
        {inOrder(kinds).map((kind) => {
          const { icon, texts: names } = viewOf(kind);
          const { topic, question, explanation } = names();
          // Without a shop, the notice above the page is enough.
          const need = kind.missing.includes('shop') ? undefined : describeNeed(kind);
          const source = hasRecording(kind.id) ? t.recorded : t.simulated;
          const note = activeRun.value?.kind === kind.id ? t.running : need;
          return (
            <li key={kind.id} class={kind.missing.length === 0 ? undefined : 'missing'}>
              <Link to={`/labs/${kind.id}`}>
                <h2>{topic}</h2>
                <svg viewBox="0 0 48 48" aria-hidden="true">
                  <path d={icon} />
                </svg>
                <p>
                  <b>{question}</b> {explanation}
                </p>
                <p class="note">{isExported ? source : note}</p>
              </Link>
            </li>
          );
        })}
      </ul>
    </div>
  );
}
