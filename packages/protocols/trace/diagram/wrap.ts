/** Chinese characters and their punctuation, which take two columns each. */
export const wideCharacters = /([\u3000-\u9fff\uff00-\uff60]+)/;

export function columnsOf(text: string): number {
  return text.replace(new RegExp(wideCharacters, 'g'), '$1$1').length;
}

/** Breaks a text into lines of at most so many columns, at spaces. */
export function wrap(text: string, room: number): string[] {
  const lines: string[] = [];
  let line = '';
  for (const word of text.split(' ')) {
    if (line !== '' && columnsOf(line) + 1 + columnsOf(word) > room) {
      lines.push(line);
      line = word;
    } else line = line === '' ? word : `${line} ${word}`;
  }
  return [...lines, line];
}
