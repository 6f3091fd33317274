/** One step of a talk: the screen for the projector, and the notes for the speaker. */
export interface TalkStep {
  readonly address: string;
  readonly notes: string;
  /** Whether all faults end when the step begins. */
  readonly heals?: boolean;
}

export interface Talk {
  readonly title: string;
  readonly steps: readonly TalkStep[];
}

/**
 * Reads a talk from a text file. A line that begins with `/` is the address of a screen, the lines below it are the
 * notes, in which an empty line begins a paragraph. The line `! heal` is no note: it ends the faults of earlier steps.
 * The first line that begins with `#` is the title. Undefined if the text has no address.
 */
export function parseTalk(text: string): Talk | undefined {
  const steps: { address: string; notes: string[]; heals?: boolean }[] = [];
  let title = '';
  for (const line of text.split('\n').map((one) => one.trim())) {
    const step = steps.at(-1);
    if (/^\/\S*$/.test(line)) steps.push({ address: line, notes: [] });
    else if (line.startsWith('#') && step === undefined) title ||= line.replace(/^#+\s*/, '');
    else if (step !== undefined && /^!\s*heal$/.test(line)) step.heals = true;
    else if (step !== undefined) step.notes.push(line === '' ? '\n' : line);
  }
  if (steps.length === 0) return undefined;
  return {
    title,
    steps: steps.map((step) => ({
      ...step,
      notes: step.notes
        .join(' ')
        .trim()
        .replaceAll(/\s*\n\s*/g, '\n'),
    })),
  };
}
