import { useSignal } from '@preact/signals';
import { translations } from '../shell/language.js';

const texts = translations(
  { copy: 'Copy', copied: 'Copied', failed: 'Copy the text with the keyboard' },
  { copy: '复制', copied: '已复制', failed: '请用键盘复制文本' },
);
const shownMs = 1_500;

interface Copying {
  /** What the button does, or has done. */
  readonly label: string;
  readonly hasEnded: boolean;
  /** @returns whether the browser allows it */
  readonly copy: () => Promise<boolean>;
}

/** Browsers allow a page to copy only at localhost and over HTTPS. */
export function useCopy(text: string): Copying {
  const state = useSignal<'copy' | 'copied' | 'failed'>('copy');
  const copy = async (): Promise<boolean> => {
    try {
      await navigator.clipboard.writeText(text);
      state.value = 'copied';
      setTimeout(() => (state.value = 'copy'), shownMs);
      return true;
    } catch {
      state.value = 'failed';
      return false;
    }
  };
  return { label: texts()[state.value], hasEnded: state.value !== 'copy', copy };
}
