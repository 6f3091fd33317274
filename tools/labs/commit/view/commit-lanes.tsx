import { OutcomeMark } from '#console/page/parts/outcome-mark.js';
import { language } from '#console/page/shell/language.js';
import { memberName, type Recording } from '../../shared/view/simulation.js';

/**
 * Draws a timeline of the whole run for each process, which shows when the process waits, holds locks, or is down. A
 * vertical line marks the current playback time.
 */
export function CommitLanes({
  recording: { frames, untilMs },
  atMs,
}: {
  readonly recording: Recording;
  readonly atMs: number;
}) {
  const share = (ms: number): string => `${(100 * ms) / untilMs}%`;
  return [...(frames.at(-1)?.members.keys() ?? [])].map((name) => {
    const changes = frames
      .map((frame) => {
        const { isRunning = true, mark, outcome } = frame.members.get(name) ?? {};
        return { fromMs: frame.atMs, kind: isRunning ? mark : 'down', outcome };
      })
      .filter(({ kind }, index, all) => kind !== all[index - 1]?.kind);
    return (
      <div key={name} aria-hidden="true">
        {memberName(name, language.value)}
        <span class="spans">
          {changes.map(({ fromMs, kind, outcome }, index) => (
            <i
              key={index}
              class={kind}
              style={{ left: share(fromMs), right: share(untilMs - (changes[index + 1]?.fromMs ?? untilMs)) }}
            >
              {kind === undefined && outcome !== undefined && <OutcomeMark outcome={outcome} />}
            </i>
          ))}
          <b style={{ left: share(atMs) }} />
        </span>
      </div>
    );
  });
}
