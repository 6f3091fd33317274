import { useCopy } from './use-copy.js';

export function CopyButton({ text }: { readonly text: string }) {
  const { label, copy } = useCopy(text);
  return (
    <button type="button" class="primary" aria-live="polite" onClick={() => void copy()}>
      {label}
    </button>
  );
}
