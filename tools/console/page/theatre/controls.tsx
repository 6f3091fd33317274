import { useEffect } from 'preact/hooks';
import { useSignal } from '@preact/signals';
import { isForPage } from '../present/keys.js';
import { parameter, setParameters } from '../shell/address.js';
import { move, select, step } from './player.js';
import { texts } from './texts.js';

const playEveryMs = 1_600;

/** Buttons and keys that change the selected step. */
export function Controls({ count }: { readonly count: number }) {
  const t = texts();
  const isPlaying = useSignal(false);
  useEffect(() => {
    if (!isPlaying.value) return undefined;
    if (step.value === undefined) move(1, count);
    const timer = setInterval(() => {
      move(1, count);
      if (step.value === undefined || step.value === count) isPlaying.value = false;
    }, playEveryMs);
    return () => clearInterval(timer);
  }, [isPlaying.value, count]);
  useEffect(() => {
    const acts: Readonly<Record<string, (() => void) | undefined>> = {
      ArrowLeft: () => move(-1, count),
      ArrowRight: () => move(1, count),
      Home: () => select(1),
      End: () => select(count),
    };
    const listen = (event: KeyboardEvent): void => {
      const act = acts[event.key];
      if ((act === undefined && event.key !== ' ') || !isForDiagram(event)) return;
      event.preventDefault();
      isPlaying.value = event.key === ' ' && !isPlaying.value;
      act?.();
    };
    addEventListener('keydown', listen);
    return () => removeEventListener('keydown', listen);
  }, [count]);
  const isTrueTime = parameter('scale') === 'time';
  return (
    <div class="controls">
      <button
        type="button"
        class="play primary"
        title={t.playKey}
        onClick={() => (isPlaying.value = !isPlaying.value)}
      >
        <Icon path={isPlaying.value ? 'M7 5h4v14H7zM13 5h4v14h-4z' : 'M8 4.5 19 12 8 19.5z'} />
        {isPlaying.value ? t.pause : t.play}
      </button>
      <span class="player">
        <IconButton
          title={t.back}
          path="M20 11H8l5-5-1.5-1.5L4 12l7.5 7.5L13 18l-5-5h12z"
          act={() => move(-1, count)}
        />
        <IconButton
          title={t.next}
          path="M4 11h12l-5-5 1.5-1.5L20 12l-7.5 7.5L11 18l5-5H4z"
          act={() => move(1, count)}
        />
      </span>
      <button
        type="button"
        class="scale"
        aria-pressed={isTrueTime}
        onClick={() => setParameters({ scale: isTrueTime ? undefined : 'time' })}
      >
        {t.time}
      </button>
    </div>
  );
}

interface IconButtonProps {
  readonly title: string;
  readonly path: string;
  readonly act: () => void;
}

function IconButton({ title, path, act }: IconButtonProps) {
  return (
    <button type="button" title={title} aria-label={title} onClick={act}>
      <Icon path={path} />
    </button>
  );
}

function Icon({ path }: Pick<IconButtonProps, 'path'>) {
  return (
    <svg width="1.3em" height="1.3em" viewBox="0 0 24 24" aria-hidden="true">
      <path d={path} fill="currentColor" />
    </svg>
  );
}

/** The space key presses a button that has the focus. */
function isForDiagram(event: KeyboardEvent): boolean {
  const { target, key } = event;
  return isForPage(event) && !(key === ' ' && target instanceof Element && target.closest('button, a'));
}
