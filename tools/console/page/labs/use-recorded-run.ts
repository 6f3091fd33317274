import { useEffect, useState } from 'preact/hooks';
import type { RunState } from '#contract/console/runs.js';
import { useElapsedMs, type RecordingReason } from '../parts/recording.js';
import { parameter } from '../shell/address.js';
import { isActive, run as liveRun } from '../shell/live.js';

/** The labs of the built-in talk. `npm run record-talks` writes their files. */
const recordings: Readonly<Record<string, (() => Promise<{ default: unknown }>) | undefined>> = {
  cap: () => import('../recorded/cap.json', { with: { type: 'json' } }),
};

/** An audience does not wait longer for a lab. */
const maxRunMs = 90_000;

export const hasRecording = (lab: string): boolean => recordings[lab] !== undefined;

interface RecordedRun {
  /** With the events up to now. */
  readonly run: RunState;
  readonly reason: RecordingReason;
}

/** The recording of a lab, if the address asks for it. In a presentation also if the live run fails or is slow. */
export function useRecordedRun(lab: string): RecordedRun | undefined {
  const [recorded, setRecorded] = useState<RunState>();
  const live = liveRun.value?.kind === lab ? liveRun.value : undefined;
  const isSlow = useElapsedMs(live !== undefined && isActive(live), maxRunMs) >= maxRunMs;
  const reason = reasonFor(live, isSlow);
  useEffect(() => {
    if (reason !== undefined) void recordings[lab]?.().then((file) => setRecorded(file.default as RunState));
  }, [reason]);
  const isShown = reason !== undefined && recorded !== undefined;
  const atMs = useElapsedMs(isShown, recorded?.events.at(-1)?.atMs ?? 0);
  if (!isShown) return undefined;
  return { reason, run: { ...recorded, events: recorded.events.filter((event) => event.atMs <= atMs) } };
}

function reasonFor(live: RunState | undefined, isSlow: boolean): RecordingReason | undefined {
  if (parameter('recording') !== undefined) return 'asked';
  if (parameter('present') === undefined) return undefined;
  if (live?.state === 'failed') return 'failed';
  return isSlow ? 'slow' : undefined;
}
