import type { JSX } from 'preact';
import { useEffect } from 'preact/hooks';
import { capacityRowsOf } from '#pictures/capacity.js';
import { Measured } from '../capacity.js';
import { loadRecording, recording } from '../recording.js';

/** The capacity of a stage in the recording of the ladder. */
export function Carried({ stage }: { readonly stage: number }): JSX.Element {
  useEffect(() => void loadRecording().catch(() => undefined), []);
  return <Measured rows={capacityRowsOf(recording.value ?? {})} stage={stage} />;
}
