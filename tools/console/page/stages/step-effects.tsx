import type { JSX } from 'preact';
import { changeAt, type ShownRow } from '#rendering/matrix.js';
import { texts, textsOf } from './matrix-texts.js';

const changes = ['cured', 'eased', 'broken'] as const;

interface EffectsProps {
  readonly rows: readonly ShownRow[];
  readonly stage: number;
}

/** The rows of the matrix that the step to a stage changes. */
export function StepEffects({ rows, stage }: EffectsProps): JSX.Element {
  const t = texts();
  return (
    <div class="effects">
      {changes.map((change) => {
        const changed = rows.filter((row) => changeAt(row, stage) === change);
        if (changed.length === 0) return null;
        return (
          <p key={change}>
            <b class={`rating ${change}`}>{t.states[change]}</b>{' '}
            {changed.map((row) => textsOf(row).pressure).join(' · ')}
          </p>
        );
      })}
    </div>
  );
}
