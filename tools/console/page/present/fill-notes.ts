import type { Evolution } from '#contract/console/evolution.js';
import { findStep } from '#pictures/capacity.js';
import { formatFigure } from '#pictures/figure-text.js';
import { describeStep, type ladderWords } from '#pictures/ladder.js';

type Figures = Partial<Pick<Evolution, 'capacity' | 'sale' | 'matrix'>>;

const placeholder = /\{(no )?([a-z-]+) ([\w-]+)\}/g;

/**
 * Replaces the placeholders in the speaker notes of a built-in talk with recorded measurements. A line is left out if
 * the recording lacks one of its measurements, so the notes claim nothing that was not measured.
 *
 * - `{capacity 5}` and `{sale no-batching}` give the requests per second of a stage or a variant, under the browsing or
 *   the sale workload, with the change from the previous configuration.
 * - `{cores 10}` gives the CPU cores with which a stage or a variant was measured.
 * - `{searches 6}` gives the result of the load or fault scenario `searches` at stage 6.
 * - `{no rush 6}` gives no text, and keeps its line only if the recording lacks the result `{rush 6}`.
 */
export function fillNotes(text: string, recording: Figures, words: typeof ladderWords): string {
  const fillLine = (line: string): string[] => {
    let isKept = true;
    const filled = line.replace(placeholder, (_all, no: string | undefined, name: string, key: string) => {
      const figure = findFigure(name, key, recording, words);
      if ((figure === undefined) === (no === undefined)) isKept = false;
      return figure ?? '';
    });
    return isKept ? [filled] : [];
  };
  return text.split('\n').flatMap(fillLine).join('\n');
}

function findFigure(
  name: string,
  key: string,
  recording: Figures,
  words: typeof ladderWords,
): string | undefined {
  if (name === 'cores') return findStep(recording.capacity, key)?.cores.toFixed(1);
  if (name === 'capacity' || name === 'sale') {
    const row = recording[name];
    const cell = findStep(row, key);
    if (row === undefined || cell === undefined) return undefined;
    const step = describeStep(row, cell, words);
    return formatFigure(cell.rate.median, 'per-second') + (step && ` (${step})`);
  }
  const row = recording.matrix?.find(({ id }) => id === name);
  const cell = row?.cells.find(({ stage }) => stage === Number(key));
  return row && cell && formatFigure(cell.value, row.unit) + (cell.rating === 'doubtful' ? ' ?' : '');
}
