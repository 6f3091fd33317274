import { useLayoutEffect, useRef } from 'preact/hooks';
import { duration } from '../shell/language.js';
import { DiagramMark } from './diagram-marks.js';
import type { Picture, StepRow } from './picture.js';
import { select, step } from './player.js';
import { tellStep } from './tell.js';
import { sentences, texts } from './texts.js';

interface StepListProps {
  readonly picture: Picture;
  /** Only for one of two lists. */
  readonly title: string | undefined;
  /** Height in which the selected step stays visible. */
  readonly viewHeight: number | undefined;
}

/** The steps as sentences, for a screen on which the diagram would be too narrow. */
export function StepList({ picture, title, viewHeight }: StepListProps) {
  return (
    <section>
      {title !== undefined && <h2>{title}</h2>}
      <ol class="step-list">
        {picture.rows.map((row, index) =>
          row.kind === 'pause' ? (
            <li key={`pause ${index}`} class="pause muted">
              ⋮ {duration(row.us / 1_000)} {row.isCustomerWaiting && texts().waits}
            </li>
          ) : (
            <ListedStep key={row.number} picture={picture} row={row} viewHeight={viewHeight} />
          ),
        )}
      </ol>
    </section>
  );
}

interface ListedStepProps extends Omit<StepListProps, 'title'> {
  readonly row: StepRow;
}

function ListedStep({ picture, row, viewHeight }: ListedStepProps) {
  const item = useRef<HTMLLIElement>(null);
  const isCurrent = step.value === row.number;
  useLayoutEffect(() => {
    if (isCurrent && viewHeight !== undefined) item.current?.scrollIntoView({ block: 'nearest' });
  }, [isCurrent, viewHeight]);
  const isLater = step.value !== undefined && row.number > step.value;
  return (
    <li ref={item} class={isLater ? 'later' : undefined}>
      <button type="button" aria-current={isCurrent ? 'step' : undefined} onClick={() => select(row.number)}>
        <svg width="1.3em" height="1.3em" viewBox="0 0 24 24" aria-hidden="true">
          {row.mark !== undefined ? (
            <DiagramMark name={row.mark} x={12} y={12} font={24} />
          ) : (
            <path class="message" d="M3 12h13M12 6l7 6-7 6" />
          )}
        </svg>
        <span>{tellStep(picture, row, sentences())}</span>
        <time class="muted">{duration((row.atUs - picture.startUs) / 1_000)}</time>
      </button>
    </li>
  );
}
