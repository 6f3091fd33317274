import type { JSX } from 'preact';
import { useEffect } from 'preact/hooks';
import { capacityRowsOf } from '#pictures/capacity.js';
import { Measured } from '../capacity.js';
import { loadRecording, recording } from '../recording.js';

/** Loads the recorded capacity measurements, and shows the results of one stage. */
export function Carried({ stage }: { readonly stage: number }): JSX.Element {
  useEffect(() => void loadRecording().catch(() => undefined), []);
  return <Measured rows={capacityRowsOf(recording.value ?? {})} stage={stage} />;
}
