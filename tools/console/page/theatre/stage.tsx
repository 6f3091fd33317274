import type { RefObject } from 'preact';
import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { parameter } from '../shell/address.js';
import { language } from '../shell/language.js';
import { Diagram, LaneNames, type DiagramProps } from './diagram.js';
import { labelsOf } from './labels.js';
import { fitNames, fitRows, layOutSteps, type Layout, type Sizes } from './layout.js';
import type { Picture } from './picture.js';
import { select, step } from './player.js';
import { StepList } from './step-list.js';
import { labelWords, texts } from './texts.js';
import { layOutTime, spanOf } from './time-layout.js';
import { useSize, type Size } from './use-size.js';

/** A narrower page shows the steps as a list. */
const minDiagramRem = 38;
const betweenColumnsRem = 1.6;
const namesRem = 1.7;
/** While an order is open, its rows have the size of those of a usual order, and do not shrink with each event. */
const usualRows = 28;

interface StageProps {
  readonly pictures: readonly Picture[];
  /** Descriptions of the pictures. */
  readonly titles: readonly string[];
  readonly isOpen: boolean;
}

/** The part of the page that scrolls: one diagram, two side by side, or a list of steps on a phone. */
export function Stage({ pictures, titles, isOpen }: StageProps) {
  const stage = useRef<HTMLDivElement>(null);
  const size = useSize(stage);
  const isNarrow = size !== undefined && size.width < minDiagramRem * size.rem;
  const content =
    size === undefined ? null : isNarrow ? (
      pictures.map((picture, index) => (
        <StepList
          key={index}
          picture={picture}
          title={pictures.length > 1 ? titles[index] : undefined}
          // Only one of two lists can keep its step in view.
          viewHeight={index === 0 ? size.height : undefined}
        />
      ))
    ) : (
      <Columns {...{ pictures, titles, isOpen, size, stage }} />
    );
  return (
    <div
      class={isNarrow ? 'stage narrow' : 'stage'}
      ref={stage}
      tabIndex={0}
      role="region"
      aria-label={texts().steps}
    >
      {content}
    </div>
  );
}

interface ColumnsProps extends StageProps {
  readonly size: Size;
  readonly stage: RefObject<HTMLElement | null>;
}

function Columns({ pictures, titles, isOpen, size: { width, height, rem }, stage }: ColumnsProps) {
  const isTrueTime = parameter('scale') === 'time';
  const view = {
    width: Math.floor((width - (pictures.length - 1) * betweenColumnsRem * rem) / pictures.length),
    height: height - namesRem * rem,
    rem,
    isPresenting: parameter('present') !== undefined,
  };
  const rows = Math.max(
    isOpen || isTrueTime ? usualRows : 0,
    ...pictures.map((picture) => picture.rows.length),
  );
  const sizes = fitRows(rows, pictures, view);
  const namesFont = fitNames(pictures, sizes, view);
  const spanUs = isTrueTime ? Math.max(...pictures.map(spanOf)) : undefined;
  return (
    <>
      {pictures.map((picture, index) => (
        <Column
          key={index}
          title={titles[index] ?? ''}
          names={{ height: namesRem * rem, font: namesFont }}
          viewHeight={view.height}
          {...{ picture, sizes, spanUs, stage }}
        />
      ))}
    </>
  );
}

interface ColumnProps {
  readonly picture: Picture;
  readonly title: string;
  readonly sizes: Sizes;
  readonly names: { readonly height: number; readonly font: number };
  readonly viewHeight: number;
  /** For true time: the time that fills the view. */
  readonly spanUs: number | undefined;
  readonly stage: RefObject<HTMLElement | null>;
}

function Column({ picture, title, sizes, names, viewHeight, spanUs, stage }: ColumnProps) {
  const { width, font, rowHeight } = sizes;
  const layout = useMemo((): Layout => {
    const words = labelWords();
    const labels = (placed: Parameters<typeof labelsOf>[0]): string[] => labelsOf(placed, words);
    return spanUs === undefined
      ? layOutSteps(picture, sizes, labels)
      : layOutTime(picture, sizes, { height: viewHeight, spanUs }, labels);
  }, [picture, width, font, rowHeight, viewHeight, spanUs, language.value]);
  const selected = step.value === undefined ? undefined : Math.min(step.value, picture.steps.length);
  const y = selected === undefined ? undefined : layout.steps[selected - 1]?.y;
  useLayoutEffect(() => {
    if (stage.current !== null && y !== undefined) keepInView(stage.current, y, rowHeight * 2, viewHeight);
  }, [y, rowHeight, viewHeight, stage]);
  const choose = (event: MouseEvent): void => {
    const top = (event.currentTarget as Element).getBoundingClientRect().top;
    const chosen = nearest(layout, event.clientY - top);
    select(chosen === selected ? undefined : chosen);
  };
  const near = useNear(stage, viewHeight);
  const props = { picture, layout, width, font, rowHeight, step: selected, title, near };
  return (
    <div class="column">
      <LaneNames {...{ picture, layout, width }} {...names} />
      <div onClick={choose}>
        <Diagram {...props} />
      </div>
    </div>
  );
}

/** Range of the diagram that is near the view. It changes once for each view that the user scrolls. */
function useNear(stage: RefObject<HTMLElement | null>, viewHeight: number): DiagramProps['near'] {
  const [view, setView] = useState(0);
  useLayoutEffect(() => {
    const element = stage.current;
    if (element === null) return undefined;
    const update = (): void => setView(Math.floor(element.scrollTop / viewHeight));
    update();
    element.addEventListener('scroll', update, { passive: true });
    return () => element.removeEventListener('scroll', update);
  }, [stage, viewHeight]);
  return { top: (view - 1) * viewHeight, bottom: (view + 3) * viewHeight };
}

/** Scrolls only if the row is outside of the view, and then by as little as possible. */
function keepInView(stage: HTMLElement, y: number, margin: number, viewHeight: number): void {
  if (y - margin < stage.scrollTop) stage.scrollTop = y - margin;
  else if (y + margin > stage.scrollTop + viewHeight) stage.scrollTop = y + margin - viewHeight;
}

function nearest({ steps }: Layout, y: number): number | undefined {
  let found: Layout['steps'][number] | undefined;
  for (const placed of steps)
    if (found === undefined || Math.abs(placed.y - y) < Math.abs(found.y - y)) found = placed;
  return found?.number;
}
