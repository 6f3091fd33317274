import {
  placeLanes,
  placeStep,
  widthOf,
  type Label,
  type LabelsOf,
  type Layout,
  type PlacedStep,
  type Sizes,
  type TimeNote,
} from './layout.js';
import type { Picture, StepRow } from './picture.js';

/** The picture is at most this many times as high as the view, for events long after the outcome. */
const maxViews = 6;

interface TimeView {
  readonly height: number;
  /** Time that fills the height; the same for two orders side by side. */
  readonly spanUs: number;
}

interface Scale {
  readonly yOf: (us: number) => number;
  readonly perUs: number;
}

/**
 * True time: the distance between two events is proportional to the time between them, and messages are diagonal.
 * Where texts would overlap, only the more important one remains.
 */
export function layOutTime(
  picture: Picture,
  sizes: Sizes,
  { height, spanUs }: TimeView,
  labelsOf: LabelsOf,
): Layout {
  const { lanesX, timesX } = placeLanes(picture, sizes);
  const perUs = Math.min(
    (height - 2 * sizes.font) / Math.max(1, spanUs),
    (height * maxViews) / Math.max(1, picture.endUs - picture.startUs),
  );
  const yOf = (us: number): number => sizes.font + Math.max(0, us - picture.startUs) * perUs;
  const scale = { perUs, yOf };
  const placed = picture.steps.map((step) => {
    const place = { ...endsOf(step, scale), lanesX, sizes, labels: labelsOf(step) };
    const { line, label, ...rest } = placeStep(step, place);
    // A message that leaves has no length here: its other half draws all of it.
    return line?.ending === 'leaves'
      ? { ...rest, line: undefined, label: undefined }
      : { ...rest, line, label };
  });
  let lastY = 0;
  const rowsY = picture.rows.map((row) => {
    if (row.kind === 'step') lastY = placed[row.number - 1]?.y ?? lastY;
    return lastY;
  });
  return {
    height: scale.yOf(picture.endUs) + sizes.font,
    lanesX,
    timesX,
    notes: axisOf(picture, scale, sizes),
    steps: withoutOverlaps(placed, sizes),
    rowsY,
  };
}

/** Time until the outcome, or until the customer knows it, which fills the view. A process can restart long after it. */
export function spanOf({ steps, startUs, endUs }: Picture): number {
  const outcome = steps.findLast(
    ({ entry: { step } }) => step.kind === 'local' && ['ended', 'knows'].includes(step.event.what.kind),
  );
  return ((outcome?.atUs ?? endUs) - startUs) * 1.04;
}

function endsOf({ atUs, arrow }: StepRow, { yOf }: Scale): { readonly y1: number; readonly y2: number } {
  if (arrow === undefined) return { y1: yOf(atUs), y2: yOf(atUs) };
  const { sentAtUs, receivedAtUs } = arrow.message;
  const y1 = yOf(sentAtUs);
  if (arrow.ending === 'leaves' || receivedAtUs === undefined) return { y1, y2: y1 };
  return { y1, y2: Math.max(y1, yOf(receivedAtUs)) };
}

const axisSteps = [1, 2, 5, 10, 20];

/** Round times, with room between them. */
function axisOf({ startUs, endUs }: Picture, { perUs, yOf }: Scale, { font }: Sizes): TimeNote[] {
  const minUs = (font * 3) / perUs;
  let powerUs = 1_000;
  while (powerUs * 10 < minUs) powerUs *= 10;
  const stepUs = axisSteps.map((step) => step * powerUs).find((us) => us >= minUs) ?? minUs;
  const count = Math.floor((endUs - startUs) / stepUs);
  return Array.from({ length: count + 1 }, (_, index) => ({
    y: yOf(startUs + index * stepUs),
    text: String((index * stepUs) / 1_000),
    kind: 'axis',
  }));
}

function withoutOverlaps(steps: readonly PlacedStep[], sizes: Sizes): PlacedStep[] {
  const taken: Box[] = [];
  const covered = new Set<PlacedStep>();
  for (const step of [...steps].sort((a, b) => importance(b) - importance(a))) {
    if (step.label === undefined) continue;
    const box = boxOf(step.label, sizes.font);
    if (taken.some((other) => overlap(box, other))) covered.add(step);
    else taken.push(box);
  }
  return steps.map((step) =>
    step.label !== undefined && covered.has(step)
      ? { ...step, label: { ...step.label, isCovered: true } }
      : step,
  );
}

function importance({ mark, line }: PlacedStep): number {
  if (mark === undefined) return line?.ending === 'lost' ? 1 : 0;
  return /^(failure|timeout|takeover|fault)$/.test(mark.name) ? 3 : 2;
}

interface Box {
  readonly left: number;
  readonly right: number;
  readonly y: number;
  readonly height: number;
}

function boxOf({ x, y, anchor, text }: Label, font: number): Box {
  const width = widthOf(text, font);
  const left = anchor === 'start' ? x : x - width;
  return { left, right: left + width, y, height: font * 1.3 };
}

function overlap(a: Box, b: Box): boolean {
  return a.left < b.right && b.left < a.right && Math.abs(a.y - b.y) < a.height;
}
