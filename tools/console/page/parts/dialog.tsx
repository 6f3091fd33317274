import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { translations } from '../shell/language.js';

const texts = translations({ close: 'Close' }, { close: '关闭' });

interface DialogProps {
  readonly title: string;
  readonly close: () => void;
  readonly children: ComponentChildren;
}

/** A dialog over the page. It closes with Escape, its button, or a click beside it. */
export function Dialog({ title, close, children }: DialogProps) {
  const dialog = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => dialog.current?.showModal(), []);
  const closeBeside = (event: MouseEvent): void => {
    if (event.target === dialog.current) close();
  };
  return (
    <dialog ref={dialog} aria-label={title} onClose={close} onClick={closeBeside}>
      <div class="dialog-content">
        <header>
          <h2>{title}</h2>
          <button type="button" class="quiet" aria-label={texts().close} onClick={close}>
            <svg width="1.2em" height="1.2em" viewBox="0 0 24 24" aria-hidden="true">
              <path d="M5 5l14 14M19 5 5 19" stroke="currentColor" stroke-width="2" />
            </svg>
          </button>
        </header>
        {children}
      </div>
    </dialog>
  );
}
