import { useEffect, useRef } from 'preact/hooks';
import { effect } from '@preact/signals';
import type { Frame } from '#contract/console/live.js';
import { frame } from '../shell/live.js';
import { findCurve, type Ribbon } from './connect-nodes.js';
import { pointAt } from './curve.js';
import { drawDot, drawLabel, readColours, type Ink } from './draw-dots.js';
import { replayed } from './follow.js';
import { callsOfDot, traffic } from './traffic.js';
import { rateOf } from './traffic-counts.js';
import { dotScale, DotMaker, hasEnded, placeOf, type Dot } from './traffic-dots.js';

/** 24 frames a second, and none while nothing moves. */
const drawEveryMs = 1_000 / 24;
const frameMs = 500;

interface TrafficCanvasProps {
  readonly ribbons: readonly Ribbon[];
  readonly width: number;
  readonly height: number;
  readonly rem: number;
}

/** Shows each call as a dot on its way between two processes. */
export function TrafficCanvas({ ribbons, width, height, rem }: TrafficCanvasProps) {
  const ref = useRef<HTMLCanvasElement>(null);
  const dots = useRef<Dot[]>([]);
  const maker = useRef(new DotMaker());
  useEffect(() => {
    const canvas = ref.current;
    const context = canvas?.getContext('2d');
    if (canvas === null || context === null || context === undefined) return undefined;
    const ratio = devicePixelRatio;
    canvas.width = Math.round(width * ratio);
    canvas.height = Math.round(height * ratio);
    // The lines have moved, and with them all calls on their way.
    dots.current = [];
    const picture = newPicture({ canvas, context, ratio, rem, ribbons }, dots);
    let wasReplaying = false;
    const stop = effect(() => {
      const latest = frame.value;
      const isReplaying = replayed.value !== undefined;
      if (!isReplaying && latest !== undefined) dots.current.push(...newDots(latest, ribbons, maker.current));
      // A replay that is ended early leaves its message on the canvas.
      if (dots.current.length > 0 || isReplaying || wasReplaying) picture.draw();
      wasReplaying = isReplaying;
    });
    return () => {
      stop();
      picture.stop();
    };
  }, [ribbons, width, height, rem]);
  return <canvas ref={ref} aria-hidden="true" />;
}

function newDots({ calls }: Frame, ribbons: readonly Ribbon[], maker: DotMaker): Dot[] {
  const scale = dotScale(
    rateOf(traffic.peek(), () => true),
    callsOfDot.peek(),
  );
  callsOfDot.value = scale;
  const nowMs = performance.now();
  return calls.flatMap((some) => {
    const line = findCurve(ribbons, some.from, some.to);
    return line === undefined ? [] : maker.make(some, line, { scale, nowMs, frameMs });
  });
}

interface PictureParts {
  readonly canvas: HTMLCanvasElement;
  readonly context: CanvasRenderingContext2D;
  readonly ratio: number;
  readonly rem: number;
  readonly ribbons: readonly Ribbon[];
}

function newPicture(
  { canvas, context, ratio, rem, ribbons }: PictureParts,
  dots: { current: Dot[] },
): { draw(): void; stop(): void } {
  let request: number | undefined;
  let dueAtMs = -Infinity;
  const paint = (nowMs: number): boolean => {
    const ink: Ink = { context, rem, colours: readColours(canvas) };
    context.setTransform(ratio, 0, 0, ratio, 0, 0);
    context.clearRect(0, 0, canvas.width, canvas.height);
    if (replayed.peek() !== undefined) {
      dots.current = [];
      return drawReplay(ink, ribbons, nowMs);
    }
    dots.current = dots.current.filter((dot) => !hasEnded(dot, nowMs));
    for (const dot of dots.current) {
      const place = placeOf(dot, nowMs);
      if (place !== undefined) drawDot(ink, dot.outcome, place);
    }
    return dots.current.length > 0;
  };
  const tick = (): void => {
    request = undefined;
    const nowMs = performance.now();
    // Screens have 60 and more frames a second, and timers are a little early. A late frame does not delay the next one.
    const isDue = nowMs >= dueAtMs - 4;
    if (isDue) dueAtMs = Math.max(dueAtMs + drawEveryMs, nowMs);
    if (!isDue || paint(nowMs)) request = requestAnimationFrame(tick);
  };
  return {
    draw: () => {
      request ??= requestAnimationFrame(tick);
    },
    stop: () => {
      if (request !== undefined) cancelAnimationFrame(request);
    },
  };
}

/** @returns whether the replay continues */
function drawReplay(ink: Ink, ribbons: readonly Ribbon[], nowMs: number): boolean {
  const current = replayed.peek();
  if (current === undefined) return false;
  const timeMs = nowMs - current.startedAtMs;
  for (const { startMs, endMs, from, to, outcome, row } of current.replay.steps) {
    const line = from === to ? undefined : findCurve(ribbons, from, to);
    if (timeMs < startMs || timeMs > endMs || line === undefined) continue;
    const share = (timeMs - startMs) / (endMs - startMs);
    const reached = outcome === 'timeout' ? Math.min(share, 0.7) : share;
    const place = pointAt(line.curve, line.isBackwards ? 1 - reached : reached);
    drawDot(ink, outcome, place, 1.7);
    drawLabel(ink, row.arrow?.message.text ?? '', place);
  }
  return timeMs <= current.replay.lengthMs;
}
