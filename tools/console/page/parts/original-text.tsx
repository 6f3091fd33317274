import type { JSX } from 'preact';
import { language } from '../shell/language.js';

/** A message of a program that writes only English. A Chinese page has its own sentence, and folds this message. */
export function OriginalText({ text }: { readonly text: string | undefined }): JSX.Element | null {
  if (text === undefined || text === '') return null;
  if (language.value === 'en') return <code>{text}</code>;
  return (
    <details class="original-text">
      <summary>程序的原始输出</summary>
      <code lang="en">{text}</code>
    </details>
  );
}
