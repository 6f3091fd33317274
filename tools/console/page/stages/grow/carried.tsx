import type { JSX } from 'preact';
import { useEffect } from 'preact/hooks';
import { capacityRowsOf, idOf } from '#pictures/capacity.js';
import { formatFigure } from '#pictures/figure-text.js';
import { describeStep } from '../capacity.js';
import { texts as capacityTexts } from '../capacity-texts.js';
import { loadRecording, recording } from '../recording.js';
import { texts } from './texts.js';

/** The capacity of a stage in the recording of the matrix, and the machine that has limited it. */
export function Carried({ stage }: { readonly stage: number }): JSX.Element | null {
  useEffect(() => void loadRecording().catch(() => undefined), []);
  const rows = capacityRowsOf(recording.value ?? {});
  if (rows[0] === undefined) return null;
  const [t, { rows: titles, limiter, workload }] = [texts(), capacityTexts()];
  return (
    <p class="carried" title={workload(rows[0].workload)}>
      <span class="muted">{t.recordedCapacity}</span>
      {rows.map((row) => {
        const cell = row.cells.find((one) => one.stage === stage);
        if (cell === undefined) return null;
        const notes = [describeStep({ row, cell }), t.bottleneck(limiter(cell.limiter))];
        return (
          <span key={row.experiment}>
            <b>
              {titles[idOf(row)]} {formatFigure(cell.rate.median, 'per-second')}
            </b>
            <span class="muted">{notes.filter(Boolean).join(' · ')}</span>
          </span>
        );
      })}
    </p>
  );
}
