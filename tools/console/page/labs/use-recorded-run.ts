import { useEffect, useState } from 'preact/hooks';
import type { RunState } from '#contract/console/runs.js';
import { useElapsedMs, type RecordingReason } from '../parts/recording.js';
import cap from '../recorded/cap.json' with { type: 'json' };
import { parameter } from '../shell/address.js';
import { isActive, run as liveRun } from '../shell/live.js';

/** The labs of the built-in talk. `npm run record-talks` writes their files. */
const recordings: Readonly<Record<string, RunState | undefined>> = { cap: cap as unknown as RunState };

/** An audience does not wait longer for a lab. */
const maxRunMs = 90_000;

export const hasRecording = (lab: string): boolean => (recordings[lab]?.events.length ?? 0) > 0;

interface RecordedRun {
  /** With the events up to now. */
  readonly run: RunState;
  readonly reason: RecordingReason;
  /** Shows the end of the recording at once. Undefined at its end. */
  readonly skip: (() => void) | undefined;
}

/** The recording of a lab, if the address asks for it. In a presentation also if the live run fails or is slow. */
export function useRecordedRun(lab: string): RecordedRun | undefined {
  const recorded = hasRecording(lab) ? recordings[lab] : undefined;
  const live = liveRun.value?.kind === lab ? liveRun.value : undefined;
  const isSlow = useElapsedMs(live !== undefined && isActive(live), maxRunMs) >= maxRunMs;
  const reason = reasonFor(live, isSlow);
  const isShown = reason !== undefined && recorded !== undefined;
  const endMs = recorded?.events.at(-1)?.atMs ?? 0;
  const elapsedMs = useElapsedMs(isShown, endMs);
  const [isSkipped, setSkipped] = useState(false);
  useEffect(() => setSkipped(false), [isShown]);
  if (!isShown) return undefined;
  const atMs = isSkipped ? endMs : elapsedMs;
  const events = recorded.events.filter((event) => event.atMs <= atMs);
  return { reason, run: { ...recorded, events }, skip: atMs < endMs ? () => setSkipped(true) : undefined };
}

function reasonFor(live: RunState | undefined, isSlow: boolean): RecordingReason | undefined {
  if (parameter('recording') !== undefined) return 'asked';
  if (parameter('present') === undefined) return undefined;
  if (live?.state === 'failed') return 'failed';
  return isSlow ? 'slow' : undefined;
}
