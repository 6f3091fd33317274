import { useRef } from 'preact/hooks';
import { useCopy } from './use-copy.js';

/** The command that does the same in a terminal, ready to copy. */
export function Command({ text }: { readonly text: string }) {
  const { label, hasEnded, copy } = useCopy(text);
  const code = useRef<HTMLElement>(null);
  const copyOrSelect = async (): Promise<void> => {
    // The mouse cannot select the text of a button.
    if (!(await copy()) && code.current !== null) getSelection()?.selectAllChildren(code.current);
  };
  return (
    <button type="button" class="command" title={label} onClick={() => void copyOrSelect()}>
      <span aria-hidden="true">&gt;_</span> <code ref={code}>{text}</code>{' '}
      <span class="copied" aria-live="polite">
        {hasEnded && label}
      </span>
    </button>
  );
}
