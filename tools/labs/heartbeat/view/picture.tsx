import type { JudgedTrace } from '../simulation/one-trace.js';
import type { Judgement } from '#protocols/failure-detector/judge-trace.js';
import { OutcomeMark } from '#console/page/parts/outcome-mark.js';
import { duration, translations } from '#console/page/shell/language.js';
import { labTexts } from '#console/page/labs/lab-view.js';
import { en, zh } from '../texts.js';

const heartbeatTexts = labTexts(en, zh);

const texts = translations(
  {
    beats: 'Heartbeats',
    pause: 'paused',
    end: 'machine silent',
    states: { alive: 'alive', suspect: 'suspect', dead: 'evicted' },
    after: (time: string) => `after ${time}`,
  },
  {
    beats: '心跳',
    pause: '暂停',
    end: '机器无响应',
    states: { alive: '存活', suspect: '可疑', dead: '剔除' },
    after: (time: string) => `${time} 后`,
  },
);

type ShownState = 'alive' | 'suspect' | 'dead';

interface Span {
  readonly state: ShownState;
  readonly fromMs: number;
  readonly untilMs: number;
}

/** Until the slower detector has detected the end. */
const shownMs = 15_000;

/** The heartbeats of one process, and below them its state in the view of each detector. */
export function HeartbeatPicture({ trace, judgements }: JudgedTrace) {
  const t = texts();
  const { beatsAtMs, pauses, end } = trace;
  const [pause] = pauses;
  const endedAtMs = end?.atMs ?? shownMs;
  return (
    <div class="heartbeats">
      <h2>{t.beats}</h2>
      <div class="lane beats">
        {pause !== undefined && (
          <span class="period" style={placeOf(pause)}>
            {t.pause}
          </span>
        )}
        <span class="period" style={placeOf({ fromMs: endedAtMs, untilMs: shownMs })}>
          {t.end}
        </span>
        {beatsAtMs.map((atMs) => (
          <i key={atMs} style={{ left: `${(100 * atMs) / shownMs}%` }} />
        ))}
      </div>
      {judgements.map(({ detector, judgement }) => (
        <Lane
          key={detector}
          title={heartbeatTexts().choices?.['detector']?.[detector] ?? detector}
          spans={spansOf(judgement)}
          endedAtMs={endedAtMs}
        />
      ))}
      <p class="legend">
        {marks.map(([state, outcome]) => (
          <span key={state}>
            <OutcomeMark outcome={outcome} /> {t.states[state]}
          </span>
        ))}
      </p>
    </div>
  );
}

/** Processes have the marks of the outcomes. */
const marks = [
  ['alive', 'success'],
  ['suspect', 'timeout'],
  ['dead', 'failure'],
] as const;

interface LaneProps {
  readonly title: string;
  readonly spans: readonly Span[];
  readonly endedAtMs: number;
}

function Lane({ title, spans, endedAtMs }: LaneProps) {
  const t = texts();
  return (
    <>
      <h2>{title}</h2>
      <div class="lane">
        {spans.map(({ state, ...span }) => (
          <span key={span.fromMs} class={state} style={placeOf(span)}>
            {state === 'dead' &&
              (span.fromMs < endedAtMs ? t.states.dead : t.after(duration(span.fromMs - endedAtMs)))}
          </span>
        ))}
      </div>
    </>
  );
}

function placeOf({ fromMs, untilMs }: Omit<Span, 'state'>): { left: string; width: string } {
  return { left: `${(100 * fromMs) / shownMs}%`, width: `${(100 * (untilMs - fromMs)) / shownMs}%` };
}

function spansOf({ transitions }: Judgement): Span[] {
  return transitions
    .filter(({ atMs }) => atMs < shownMs)
    .flatMap(({ atMs, to }, index) => {
      const state = to === 'alive' || to === 'suspect' || to === 'dead' ? to : undefined;
      const untilMs = Math.min(shownMs, transitions[index + 1]?.atMs ?? shownMs);
      return state === undefined ? [] : [{ state, fromMs: atMs, untilMs }];
    });
}
