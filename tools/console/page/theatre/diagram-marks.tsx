import type { Line } from './layout.js';
import type { MarkName } from './picture.js';

/** Symbols on a square from -10 to 10. */
const shapes: Readonly<Record<MarkName, string>> = {
  success: 'M-10 0a10 10 0 1 0 20 0a10 10 0 1 0 -20 0z',
  failure: 'M0 -12.5L12.5 0L0 12.5L-12.5 0z',
  timeout: 'M-9 0a9 9 0 1 0 18 0a9 9 0 1 0 -18 0z',
  record: 'M-7 -7h14v14h-14z',
  'forced-record': 'M-9 -9h18v18h-18z',
  fault: 'M3 -13L-8 2h6L-3 13L8 -3h-6z',
  takeover: 'M0 -11L11 9h-22z',
  event: 'M-6 0a6 6 0 1 0 12 0a6 6 0 1 0 -12 0z',
};

interface MarkProps {
  readonly name: MarkName;
  readonly x: number;
  readonly y: number;
  /** Height of the text beside it. */
  readonly font: number;
}

export function DiagramMark({ name, x, y, font }: MarkProps) {
  return (
    <path
      class={`sign ${name}`}
      d={shapes[name]}
      transform={`translate(${round(x)} ${round(y)}) scale(${round(font / 26)})`}
    />
  );
}

interface ArrowProps {
  readonly line: Line;
  readonly font: number;
}

/** A message. It grows from its sender to its receiver when its step is selected. */
export function DiagramArrow({ line: { x1, y1, x2, y2, ending }, font }: ArrowProps) {
  const length = Math.hypot(x2 - x1, y2 - y1) || 1;
  const [towardsX, towardsY] = [(x2 - x1) / length, (y2 - y1) / length];
  const gap = font * 0.42;
  const head = font * 0.8;
  const startX = x1 + towardsX * gap;
  const startY = y1 + towardsY * gap;
  const tipX = x2 - towardsX * gap;
  const tipY = y2 - towardsY * gap;
  const degrees = (Math.atan2(towardsY, towardsX) * 180) / Math.PI;
  const hasHead = ending === 'delivered' || ending === 'arrives';
  const endX = tipX - towardsX * (hasHead ? head * 0.8 : font * 0.5);
  const endY = tipY - towardsY * (hasHead ? head * 0.8 : font * 0.5);
  return (
    <>
      <path
        class={`shaft ${ending}`}
        d={`M${round(startX)} ${round(startY)}L${round(endX)} ${round(endY)}`}
        pathLength={ending === 'delivered' ? 1 : undefined}
      />
      {hasHead && (
        <path
          class="head"
          d={`M0 0L${round(-head)} ${round(-head * 0.45)}V${round(head * 0.45)}z`}
          transform={`translate(${round(tipX)} ${round(tipY)}) rotate(${round(degrees)})`}
        />
      )}
      {ending === 'broken' && (
        <path
          class="break"
          d="M-9 -9L9 9M-9 9L9 -9"
          transform={`translate(${round(tipX)} ${round(tipY)}) scale(${round(font / 22)})`}
        />
      )}
      {ending === 'lost' && <DiagramMark name="timeout" x={tipX} y={tipY} font={font * 0.9} />}
    </>
  );
}

export function round(value: number): number {
  return Math.round(value * 10) / 10;
}
