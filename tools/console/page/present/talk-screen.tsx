import { useEffect } from 'preact/hooks';
import { useSignal } from '@preact/signals';
import { addressOf, setParameters } from '../shell/address.js';
import { translations } from '../shell/language.js';
import { shop } from '../shell/live.js';
import { isOperator } from '../shell/session.js';
import { blacken, isBlack, shownAddress } from './projector.js';
import { ProcessActs } from './process-acts.js';
import { current, goTo, isBuiltIn, openTalk, startedAtMs, talk } from './talk.js';

const texts = translations(
  {
    explanation: 'This window is for the speaker. Open the other one on the projector: it follows the talk.',
    open: 'Open the projector window',
    step: (step: number, steps: number) => `step ${step} of ${steps}`,
    stage: (stage: number) => `stage ${stage}`,
    back: '← Back',
    next: 'Next →',
    black: 'Black screen',
    notBlack: 'Show the screen',
    following: (notes: string) => `Next: ${notes}`,
    end: 'The talk ends here.',
    own: 'Open a talk from a text file',
    unreadable: 'This file has no line with the address of a screen, such as /stages/4.',
    shows: 'The projector shows',
    needsStage: 'This talk needs stage 10:',
    needsOperator: 'This talk injects faults. Open the address that this command prints:',
  },
  {
    explanation: '此窗口供演讲者使用。请在投影仪上打开另一个窗口，它与讲稿同步。',
    open: '打开投影窗口',
    step: (step: number, steps: number) => `第 ${step} 步，共 ${steps} 步`,
    stage: (stage: number) => `阶段 ${stage}`,
    back: '← 上一步',
    next: '下一步 →',
    black: '黑屏',
    notBlack: '恢复画面',
    following: (notes: string) => `下一步：${notes}`,
    end: '讲稿到此结束。',
    own: '从文本文件打开讲稿',
    unreadable: '文件中没有页面地址，例如 /stages/4。',
    shows: '投影仪显示',
    needsStage: '此讲稿需要阶段 10：',
    needsOperator: '此讲稿会注入故障。请打开以下命令输出的地址：',
  },
);

/** The window of the speaker: notes, the next step, the time, and the buttons. */
export function Screen() {
  const t = texts();
  const { title, steps } = talk.value;
  const index = current.value;
  // A reload continues here.
  useEffect(() => setParameters({ step: String(index + 1) }), [index]);
  const open = (): void => {
    const address = new URL(addressOf(steps[index]?.address ?? '/'), location.href);
    address.searchParams.set('present', '');
    goTo(index);
    window.open(address, 'tristate-projector', 'popup,width=1280,height=720');
  };
  const following = steps[index + 1];
  return (
    <div class="talk">
      <h1>{title}</h1>
      <p class="muted">
        {t.explanation}{' '}
        <button type="button" onClick={open}>
          {t.open}
        </button>
      </p>
      <Needs />
      <section class="now">
        <p class="muted">
          <Clock /> · {t.step(index + 1, steps.length)}
          {shop.value?.stage !== undefined && ` · ${t.stage(shop.value.stage)}`}
          {shownAddress.value !== undefined && ` · ${t.shows} ${shownAddress.value}`}
        </p>
        <p class="notes">{steps[index]?.notes}</p>
        <p class="muted">{following === undefined ? t.end : t.following(following.notes)}</p>
      </section>
      <section class="buttons">
        <button type="button" disabled={index === 0} onClick={() => goTo(index - 1)}>
          {t.back}
        </button>
        <button
          type="button"
          class="primary"
          disabled={following === undefined}
          onClick={() => goTo(index + 1)}
        >
          {t.next}
        </button>
        <button type="button" aria-pressed={isBlack.value} onClick={() => blacken(!isBlack.value)}>
          {isBlack.value ? t.notBlack : t.black}
        </button>
      </section>
      <Outline />
      <ProcessActs />
      <OwnTalk />
    </div>
  );
}

/** What the built-in talk lacks here. The speaker should learn it before the audience does. */
function Needs() {
  const t = texts();
  if (!isBuiltIn.value || shop.value === undefined) return null;
  return (
    <>
      {shop.value.stage !== 10 && (
        <p class="need" role="status">
          {t.needsStage} <code>npx tristate up --stage 10</code>
        </p>
      )}
      {!isOperator.value && (
        <p class="need" role="status">
          {t.needsOperator} <code>npx tristate console</code>
        </p>
      )}
    </>
  );
}

function Outline() {
  return (
    <ol class="outline">
      {talk.value.steps.map(({ address, notes }, place) => (
        <li key={place}>
          <button
            type="button"
            class="quiet"
            aria-current={place === current.value ? 'step' : undefined}
            onClick={() => goTo(place)}
          >
            <code>{address.replace(/\?.*/, '')}</code> {notes}
          </button>
        </li>
      ))}
    </ol>
  );
}

function OwnTalk() {
  const t = texts();
  const isUnreadable = useSignal(false);
  const read = async (file: File | undefined): Promise<void> => {
    if (file !== undefined) isUnreadable.value = !openTalk(await file.text());
  };
  return (
    <label class="own-talk muted">
      {t.own}{' '}
      <input
        type="file"
        accept="text/plain,.txt,.md"
        onChange={(event) => void read(event.currentTarget.files?.[0])}
      />
      {isUnreadable.value && <strong role="alert">{t.unreadable}</strong>}
    </label>
  );
}

const tickMs = 1_000;

const secondsSinceStart = (): number => Math.floor((performance.now() - startedAtMs) / 1_000);

/** Time since the speaker has opened the talk. */
function Clock() {
  const seconds = useSignal(secondsSinceStart());
  useEffect(() => {
    const timer = setInterval(() => (seconds.value = secondsSinceStart()), tickMs);
    return () => clearInterval(timer);
  }, []);
  return (
    <time>
      {Math.floor(seconds.value / 60)}:{String(seconds.value % 60).padStart(2, '0')}
    </time>
  );
}
