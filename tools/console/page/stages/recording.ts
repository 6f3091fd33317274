import { signal } from '@preact/signals';
import type { Evolution } from '#contract/console/evolution.js';
import { call } from '../shell/api.js';

/** Written by `tristate evolution --record`. It may lack stages and pressures. */
export type Recording = Omit<Evolution, 'runs'>;

export const recording = signal<Recording | undefined>(undefined);

export async function loadRecording(): Promise<void> {
  recording.value ??= await call<Recording>('GET', '/api/stages/recording');
}
