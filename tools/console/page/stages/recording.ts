import { signal } from '@preact/signals';
import type { Evolution } from '#contract/console/evolution.js';
import { withThroughput, type ShownRow } from '#rendering/matrix.js';
import comparisons from '../recorded/comparisons.json' with { type: 'json' };
import { call } from '../shell/api.js';
import type { Figures } from './compared-steps.js';

/** Written by `tristate evolution --record` and `npm run bench -- docs`. It may lack stages and pressures. */
export type Recording = Omit<Evolution, 'runs'> & Pick<Figures, 'comparisons' | 'runs'>;

export const recording = signal<Recording | undefined>(undefined);

/** The rows of the matrix. */
export const rowsOf = ({ matrix, comparisons: steps = [] }: Recording): ShownRow[] =>
  withThroughput(matrix, steps);

export async function loadRecording(): Promise<void> {
  if (recording.value !== undefined) return;
  const loaded = { ...(await call<Recording>('GET', '/api/stages/recording')), comparisons } as Recording;
  recording.value ??= loaded;
}

/** Also loads the runs whose requests the slide of stage 10 counts. */
export async function loadRecordingForSlides(): Promise<void> {
  if (recording.value?.runs !== undefined) return;
  const [runs] = await Promise.all([
    call<Evolution['runs']>('GET', '/api/stages/recording/stage-10-crash-in-order'),
    loadRecording(),
  ]);
  recording.value &&= { ...recording.value, runs };
}
