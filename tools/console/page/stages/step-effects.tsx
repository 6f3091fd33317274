import type { JSX } from 'preact';
import type { CapacityRow, MatrixRow } from '#contract/console/evolution.js';
import { changeAt } from '#pictures/matrix.js';
import { Measured } from './capacity.js';
import { texts, textsOf } from './matrix-texts.js';

const changes = ['cured', 'eased', 'broken'] as const;

interface EffectsProps {
  readonly rows: readonly MatrixRow[];
  readonly capacities: readonly CapacityRow[];
  readonly stage: number;
}

/** The capacity of a stage, and the rows of the matrix that the step to it changes. */
export function StepEffects({ rows, capacities, stage }: EffectsProps): JSX.Element {
  const t = texts();
  const indexIn = ({ cells }: MatrixRow): number => cells.findIndex((cell) => cell.stage === stage);
  return (
    <div class="effects">
      <Measured rows={capacities} stage={stage} />
      {changes.map((change) => {
        const changed = rows.filter((row) => changeAt(row, indexIn(row)) === change);
        if (changed.length === 0) return null;
        return (
          <p key={change}>
            <b class={`rating ${change}`}>{t.changes[change]}</b>{' '}
            {changed.map((row) => textsOf(row).pressure).join(' · ')}
          </p>
        );
      })}
    </div>
  );
}
