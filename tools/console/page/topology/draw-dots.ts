import type { Point } from './curve.js';
import type { DotOutcome } from './traffic-dots.js';

export interface Ink {
  readonly context: CanvasRenderingContext2D;
  readonly colours: Readonly<Record<DotOutcome | 'paper' | 'ink', string>>;
  /** Size of the page's text in pixels. */
  readonly rem: number;
}

const names = ['success', 'failure', 'timeout', 'paper', 'ink'] as const;

/** A canvas has no style rules, so that it takes the colours of the theme here. */
export function readColours(element: Element): Ink['colours'] {
  const style = getComputedStyle(element);
  return Object.fromEntries(
    names.map((name) => [name, style.getPropertyValue(`--${name}`)]),
  ) as Ink['colours'];
}

/** A disc, a diamond or a hollow ring, as everywhere on the page. */
export function drawDot(
  { context, colours, rem }: Ink,
  outcome: DotOutcome,
  { x, y }: Point,
  size = 1,
): void {
  const radius = 0.26 * rem * size;
  context.beginPath();
  if (outcome === 'failure') {
    const half = radius * 1.55;
    context.moveTo(x, y - half);
    context.lineTo(x + half, y);
    context.lineTo(x, y + half);
    context.lineTo(x - half, y);
    context.closePath();
  } else context.arc(x, y, outcome === 'timeout' ? radius * 1.3 : radius, 0, 2 * Math.PI);
  context.fillStyle = outcome === 'timeout' ? colours.paper : colours[outcome];
  context.fill();
  if (outcome !== 'timeout') return;
  context.lineWidth = 0.11 * rem;
  context.strokeStyle = colours.timeout;
  context.stroke();
}

/** The text of a message, above its dot. */
export function drawLabel({ context, colours, rem }: Ink, text: string, { x, y }: Point): void {
  context.font = `600 ${0.8 * rem}px Inter, system-ui, sans-serif`;
  context.textAlign = 'center';
  context.lineWidth = 0.3 * rem;
  context.lineJoin = 'round';
  context.strokeStyle = colours.paper;
  context.strokeText(text, x, y - 0.75 * rem);
  context.fillStyle = colours.ink;
  context.fillText(text, x, y - 0.75 * rem);
}
