import type { JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { parameter, setParameters } from '../shell/address.js';
import { language, translations } from '../shell/language.js';
import { isExported } from '../shell/exported.js';

const texts = translations(
  {
    mark: (date: string) => `Recording of ${date}`,
    play: 'Play the recording',
    end: 'Back to the live shop',
    run: 'Run',
    reset: 'Reset',
    reasons: {
      asked: '',
      failed: 'The live run failed.',
      slow: 'The live run is slow, and continues.',
      impossible: 'This shop cannot run it now.',
    },
  },
  {
    mark: (date: string) => `录像 · ${date}`,
    play: '播放录像',
    end: '回到实时画面',
    run: '运行',
    reset: '重置',
    reasons: {
      asked: '',
      failed: '实时运行失败。',
      slow: '实时运行较慢，仍在继续。',
      impossible: '这家商店现在无法运行它。',
    },
  },
);

/** Why a recording replaces the live run. */
export type RecordingReason = keyof ReturnType<typeof texts>['reasons'];

interface MarkProps {
  /** ISO 8601. */
  readonly recordedAt: string;
  readonly reason: RecordingReason;
}

/** An audience must never take a recording for the running shop. */
export function RecordingMark({ recordedAt, reason }: MarkProps): JSX.Element {
  const t = texts();
  const date = new Intl.DateTimeFormat(language.value, { dateStyle: 'medium' }).format(new Date(recordedAt));
  return (
    <p class="recording-mark" role="status">
      <b>{t.mark(date)}</b> {t.reasons[reason]}
    </p>
  );
}

/** @param isFirst true where nothing can run live, so that the recording is the main offer */
export function RecordingButton({ isFirst = false }: { readonly isFirst?: boolean }): JSX.Element {
  const t = texts();
  const isAsked = parameter('recording') !== undefined;
  // An exported page has no live run, so this button takes the place of "Run".
  const [play, end] = isExported ? [t.run, t.reset] : [t.play, t.end];
  return (
    <button
      type="button"
      class={isExported || (isFirst && !isAsked) ? 'primary' : 'quiet'}
      onClick={() => setParameters({ recording: isAsked ? undefined : '' })}
    >
      {isAsked ? end : play}
    </button>
  );
}

const tickMs = 200;

/** The time since `isOn` became true, up to `untilMs`. */
export function useElapsedMs(isOn: boolean, untilMs: number): number {
  const [elapsedMs, setElapsedMs] = useState(0);
  useEffect(() => {
    setElapsedMs(0);
    if (!isOn) return undefined;
    const startMs = performance.now();
    const timer = setInterval(() => setElapsedMs(Math.min(untilMs, performance.now() - startMs)), tickMs);
    return () => clearInterval(timer);
  }, [isOn, untilMs]);
  return isOn ? elapsedMs : 0;
}
