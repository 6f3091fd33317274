import type { JSX } from 'preact';
import { useEffect } from 'preact/hooks';
import { customersOf } from '#pictures/capacity.js';
import { count } from '../../shell/language.js';
import { texts as capacityTexts } from '../capacity-texts.js';
import { loadRecording, recording } from '../recording.js';
import { texts } from './texts.js';

/** How many customers a stage has carried in the recording of the matrix, and which machine has limited it. */
export function Carried({ stage }: { readonly stage: number }): JSX.Element | null {
  useEffect(() => void loadRecording().catch(() => undefined), []);
  const row = recording.value?.capacity;
  const cell = row?.cells.find((one) => one.stage === stage);
  if (row === undefined || cell === undefined) return null;
  const [t, { limiter, workload }] = [texts(), capacityTexts()];
  return (
    <p class="carried" title={workload(row.workload)}>
      <span class="muted">{t.recordedCapacity}</span>
      <b>{t.customers(count(customersOf(cell)))}</b>
      <span class="muted">{t.bottleneck(limiter(cell.limiter))}</span>
    </p>
  );
}
