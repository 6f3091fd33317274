import { signal } from '@preact/signals';
import type { ProtocolEvent } from '#protocols/trace/protocol-event.js';
import { planReplay, type Replay, type ReplayedStep } from './replay.js';

interface RunningReplay {
  readonly replay: Replay;
  /** By the monotonic clock of the page. */
  readonly startedAtMs: number;
}

/** The order that moves over the picture. Meanwhile the traffic is hidden. */
export const replayed = signal<RunningReplay | undefined>(undefined);
/** The latest step that has begun. It stays after the end. */
export const shownStep = signal<ReplayedStep | undefined>(undefined);

let timer: ReturnType<typeof setTimeout> | undefined;

export function startReplay(events: readonly ProtocolEvent[]): void {
  stopReplay();
  const replay = planReplay(events);
  replayed.value = { replay, startedAtMs: performance.now() };
  showStep(0);
}

export function stopReplay(): void {
  clearTimeout(timer);
  replayed.value = undefined;
  shownStep.value = undefined;
}

function showStep(index: number): void {
  const current = replayed.value;
  if (current === undefined) return;
  const { replay, startedAtMs } = current;
  const step = replay.steps[index];
  if (step !== undefined) shownStep.value = step;
  const next = replay.steps[index + 1];
  const untilMs = startedAtMs + (next?.startMs ?? replay.lengthMs) - performance.now();
  timer = setTimeout(
    () => (next === undefined ? (replayed.value = undefined) : showStep(index + 1)),
    untilMs,
  );
}
