const marker = 'Warning: ';

/** Returns the paragraphs of the chart's notes that NOTES.txt marks as warnings, in the form of deploy's other warnings. */
export function listWarnings(notes: string): string[] {
  return notes
    .split(/\n\s*\n/)
    .filter((paragraph) => paragraph.startsWith(marker))
    .map((paragraph) => `! ${paragraph.trimEnd().replaceAll('\n', '\n  ')}`);
}
