import { formatFigure } from '#pictures/figure-text.js';
import { verdictOf, type Figures } from '../stages/compared-steps.js';

/**
 * Replaces the placeholders in the speaker notes of a built-in talk with recorded measurements. A line is left out if
 * the recordings lack one of its figures or contradict it, so the notes claim nothing that was not measured.
 *
 * - `{gain cache}`, `{loss cache}` and `{same cache}` give the ratio of a comparison, if it has that verdict.
 * - `{searches 6}` gives the figure of the matrix row `searches` at stage 6.
 */
export function fillNotes(text: string, recording: Figures): string {
  const fill = (placeholder: string, kind: string, key: string): string => {
    const ratio = recording.comparisons?.find(({ name }) => name === key)?.ratio;
    if (ratio && verdictOf(ratio) === kind) return ratio.median.toFixed(2);
    const row = recording.matrix?.find(({ id }) => id === kind);
    const cell = row?.cells.find(({ stage, rating }) => stage === Number(key) && rating !== 'doubtful');
    return row && cell ? formatFigure(cell.value, row.unit) : placeholder;
  };
  return text.replaceAll(/\{(\S+) (\S+?)\}/g, fill).replaceAll(/^.*\{.*\n?/gm, '');
}
