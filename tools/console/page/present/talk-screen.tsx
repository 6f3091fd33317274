import { useEffect } from 'preact/hooks';
import { untracked, useSignal } from '@preact/signals';
import { newShopCommand } from '../stages/grow/texts.js';
import { loadRecordingForSlides } from '../stages/recording.js';
import { setParameters } from '../shell/address.js';
import { translations } from '../shell/language.js';
import { evolveRun, shop } from '../shell/live.js';
import { isOperator } from '../shell/session.js';
import { useTraffic } from '../topology/use-traffic.js';
import { blacken, isBlack, shownAddress } from './projector.js';
import { ProcessActions } from './process-actions.js';
import {
  beginTalk,
  builtInName,
  builtInTalk,
  chooseTalk,
  current,
  goTo,
  openOnProjector,
  openTalk,
  secondsSinceStart,
  talk,
  talkNames,
} from './talk.js';
import { useLoad } from '../shell/loading.js';
import { OriginalText } from '../parts/original-text.js';

const texts = translations(
  {
    explanation: 'This window is for the speaker. Open the other one on the projector: it follows the talk.',
    open: 'Open the projector window (F5)',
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
    needsNewShop:
      'This talk needs a new shop at stage 1, and otherwise plays recordings. Run this, and open the address that it prints:',
    stepFailed: 'The live step failed. The projector plays its recording; go on as planned.',
    talks: 'Talks',
    needsOperator: 'This talk needs an operator. Open the address that this command prints:',
  },
  {
    explanation: '此窗口供演讲者使用。请在投影仪上打开另一个窗口，它与讲稿同步。',
    open: '打开投影窗口（F5）',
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
    needsNewShop: '此讲稿需要一家处于阶段 1 的新商店，否则只播放录像。请运行以下命令，并打开它输出的地址：',
    stepFailed: '实时演进失败。投影仪正在播放录像，请照常继续。',
    talks: '讲稿',
    needsOperator: '此讲稿需要操作员会话。请打开以下命令输出的地址：',
  },
);

/** The window of the speaker: notes, the next step, the time, and the buttons. */
export function Screen() {
  untracked(beginTalk);
  const t = texts();
  const { title, steps } = talk.value;
  const index = current.value;
  // A reload continues here.
  const name = builtInName.value;
  useEffect(() => setParameters({ talk: name, step: String(index + 1) }), [name, index]);
  // Without the recorded measurements, the speaker notes omit the lines that quote them.
  useLoad(loadRecordingForSlides);
  // Keep the simulated visitors buying, so that the counter of confirmed orders rises whatever the projector shows.
  useTraffic(name === 'growth' && index > 1 && isOperator.value);
  const following = steps[index + 1];
  return (
    <div class="talk">
      {index === 0 && <TalkChoice />}
      <h1>{title}</h1>
      <p class="muted">
        {t.explanation}{' '}
        <button type="button" onClick={openOnProjector}>
          {t.open}
        </button>
      </p>
      <Needs />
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
      <section class="now">
        <p class="muted">
          <Clock /> · {t.step(index + 1, steps.length)}
          {shop.value?.stage !== undefined && ` · ${t.stage(shop.value.stage)}`}
          {shownAddress.value !== undefined && ` · ${t.shows} ${shownAddress.value}`}
        </p>
        <p class="notes">{steps[index]?.notes}</p>
        <p class="muted">
          {following === undefined ? t.end : t.following(following.notes.split('\n')[0] ?? '')}
        </p>
      </section>
      <Outline />
      <ProcessActions />
      <OwnTalk />
    </div>
  );
}

function TalkChoice() {
  return (
    <div class="talk-choice" role="group" aria-label={texts().talks}>
      {talkNames.map((name) => (
        <button
          key={name}
          type="button"
          aria-pressed={name === builtInName.value}
          onClick={() => chooseTalk(name)}
        >
          {builtInTalk(name).title}
        </button>
      ))}
    </div>
  );
}

/** What a built-in talk lacks here. The speaker should learn it before the audience does. */
function Needs() {
  const t = texts();
  const name = builtInName.value;
  if (name === undefined || shop.value === undefined) return null;
  return (
    <>
      {name === 'growth' && current.value === 0 && shop.value.stage !== 1 && (
        <p class="need" role="status">
          {t.needsNewShop} <code>{newShopCommand}</code>
        </p>
      )}
      {name === 'growth' && evolveRun.value?.state === 'failed' && (
        <p class="need" role="status">
          {t.stepFailed} <OriginalText text={evolveRun.value.error} />
        </p>
      )}
      {name === 'outcomes' && shop.value.stage !== 10 && (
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
