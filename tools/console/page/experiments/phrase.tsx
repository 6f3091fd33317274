import type { JSX } from 'preact';
import { language } from '../shell/language.js';
import { inChinese } from '#pictures/chinese-phrases.js';

/** A text of the command line, in the language of the page. Names from the file stay as they are. */
export function Phrase({ text }: { readonly text: string }): JSX.Element {
  return <span translate={false}>{language.value === 'zh' ? inChinese(text) : text}</span>;
}
