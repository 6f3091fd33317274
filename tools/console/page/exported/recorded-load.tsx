import type { JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import type { BalancingUpdate } from '#contract/console/balancing.js';
import { joinUpdate } from '#contract/console/balancing-comparison.js';
import { liveView } from '../load/store.js';
import { RecordingButton, RecordingMark } from '../parts/recording.js';
import recorded from '../recorded/balancing.json' with { type: 'json' };
import { isExported } from '../shell/exported.js';
import { translations } from '../shell/language.js';

export const loadRecording = recorded as unknown as { recordedAt: string; updates: BalancingUpdate[] };

const texts = translations(
  { skip: 'Skip to the result', replay: 'Replay' },
  { skip: '跳到结果', replay: '重播' },
);
const updateIntervalMs = 500;

/** Plays the recorded stream of the Load screen, and stays on its result. */
export function RecordedLoad(): JSX.Element {
  const { updates } = loadRecording;
  const [played, setPlayed] = useState(1);
  const hasEnded = played >= updates.length;
  useEffect(() => {
    liveView.value = updates.slice(0, played).reduce<BalancingUpdate | undefined>(joinUpdate, undefined);
    const timer = hasEnded ? undefined : setTimeout(() => setPlayed(played + 1), updateIntervalMs);
    return () => clearTimeout(timer);
  }, [played]);
  return (
    <>
      {!isExported && <RecordingMark recordedAt={loadRecording.recordedAt} reason="asked" />}
      <button type="button" class="primary" onClick={() => setPlayed(hasEnded ? 1 : updates.length)}>
        {hasEnded ? texts().replay : texts().skip}
      </button>
      {!isExported && <RecordingButton />}
    </>
  );
}
