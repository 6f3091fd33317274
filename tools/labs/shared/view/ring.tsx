import { useSignal, type Signal } from '@preact/signals';
import { useEffect, useMemo, useRef } from 'preact/hooks';
import { parseActions, writeAction, type Action } from '#simulator/group/action.js';
import { isForPage } from '#console/page/present/keys.js';
import { parameter, setParameters } from '#console/page/shell/address.js';
import { language, translations } from '#console/page/shell/language.js';
import { run } from '#console/page/shell/live.js';
import type { PictureProps } from '#console/page/labs/lab-view.js';
import { Processes } from './processes.js';
import { momentOf, record, sentenceOf } from './record.js';
import { wordsIn, type Choice, type Frame, type Recording, type Simulation } from './simulation.js';

export interface RingProps extends PictureProps {
  readonly simulation: Simulation;
}

const texts = translations(
  {
    time: 'Simulated time',
    play: 'Play',
    pause: 'Pause',
    back: 'Previous step',
    next: 'Next step',
    hint: 'The space bar plays, and ← → go step by step. Click a process to stop or start it, or a message to drop it.',
    undo: 'Undo my changes',
    command: 'Send a command',
  },
  {
    time: '模拟时间',
    play: '播放',
    pause: '暂停',
    back: '上一步',
    next: '下一步',
    hint: '按空格键播放，按 ← → 逐步查看。点击进程可停止或启动它，点击消息可丢弃它。',
    undo: '撤销我的更改',
    command: '发送命令',
  },
);

const tickMs = 33;
/**
 * Playback speed: the simulated time per animation tick, in multiples of the simulation's `frameMs`. The faster
 * `idlePace` applies while only background messages, such as heartbeats, or no messages are in flight.
 */
const [busyPace, idlePace] = [0.4, 1.2];
/** Playback pauses this long at each step, so that the user can read the sentence that explains the step. */
const readingMs = 2_200;
/** The URL parameters that affect the simulation's result. When one of them changes, the simulation runs again. */
const runParameters = 'act do seed compacted dieAt acceptors learners scheme leader'.split(' ');

const goTo = (atMs: number): void => setParameters({ at: String(Number(atMs.toFixed(3))) });

/**
 * Returns the name of the server that receives the user's command: the leader, or, if there is no leader, the first
 * running server, which will refuse the command.
 */
function receiverOfCommand({ members }: ReturnType<typeof momentOf>): string {
  const running = [...members].filter(([, { isRunning }]) => isRunning);
  const [name = 'none'] = running.find(([, { mark }]) => mark === 'leader') ?? running[0] ?? [];
  return name;
}

/**
 * Runs a protocol simulation in the browser, and plays it back step by step. The scenario, the playback time and the
 * user's actions are stored in the URL, so that a shared link shows the same moment.
 */
export function Ring({ simulation, events }: RingProps) {
  const t = texts();
  const choice = useChoice(simulation, events);
  const { scenario, act, actions } = choice;
  const recording = useMemo(() => record(simulation, choice), [scenario, ...runParameters.map(parameter)]);
  const { steps, untilMs } = recording;
  const atMs = Math.max(0, Math.min(untilMs, Number(parameter('at')) || 0));
  const moment = momentOf(recording, atMs);
  const count = steps.filter((one) => one.atMs <= atMs).length;
  const { situation, lesson } = simulation.textOf(scenario, language.value);
  const showsLesson = atMs === untilMs && actions.length === 0;
  const step = showsLesson ? undefined : steps[count - 1];
  const isIdle = moment.messages.every(({ message }) => simulation.isBackground?.(message));
  /**
   * Inserts a user action at the current playback time, and discards the user's actions after that time. The action is
   * delayed by 0.02 ms, so that it comes after all events of the current instant.
   */
  const add = (action: Action): void => {
    const next = { ...action, atMs: Number((atMs + 0.02).toFixed(3)) };
    const all = [...actions.filter((one) => one.atMs <= atMs), next];
    setParameters({ do: all.map(writeAction).join(';'), at: String(next.atMs) });
  };
  const leader = receiverOfCommand(moment);
  const { Comparison } = simulation;
  return (
    <div class="group-simulation" onClick={releaseFocus}>
      <div class="group-controls">
        {simulation.actsOf(choice, language.value).map((title, index) => (
          <button
            key={title}
            type="button"
            aria-pressed={index === act}
            onClick={() => setParameters({ act: String(index), do: undefined, at: undefined })}
          >
            {title}
          </button>
        ))}
        <p class="muted">{situation}</p>
        {simulation.takesCommands && (
          <button
            type="button"
            onClick={() => add({ atMs, verb: 'request', member: leader, value: `y=${actions.length + 1}` })}
          >
            {t.command}
          </button>
        )}
        {actions.length > 0 && (
          <button type="button" onClick={() => setParameters({ do: undefined })}>
            {t.undo}
          </button>
        )}
      </div>
      <div class="group-controls">
        <Player
          recording={recording}
          atMs={atMs}
          stepMs={simulation.frameMs * (isIdle ? idlePace : busyPace)}
        />
      </div>
      <p class="sentence" aria-live="polite">
        <small>{showsLesson ? '✓' : `${count} / ${steps.length}`}</small>
        {showsLesson ? lesson : step === undefined ? t.hint : sentenceOf(simulation, step, language.value)}
      </p>
      <Processes {...{ simulation, moment, atMs, add }} active={step?.who ?? []} />
      <Panel {...{ simulation, recording, atMs }} frame={moment} />
      {Comparison && <Comparison scenario={scenario} />}
    </div>
  );
}

/**
 * Removes the focus from a button after a mouse click. Otherwise the space bar, which plays and pauses, would press
 * that button again.
 */
function releaseFocus({ detail }: MouseEvent): void {
  if (detail > 0) (document.activeElement as HTMLElement).blur();
}

interface PanelProps extends Omit<PlayerProps, 'stepMs'> {
  readonly simulation: Simulation;
  readonly frame: Frame;
}

/** The panel beside the picture. It has one row for each process, with that process's log or timeline. */
function Panel({ simulation: { Lanes, summaryOf, legend }, recording, frame, atMs }: PanelProps) {
  const summary = summaryOf?.(recording.events.slice(0, frame.eventCount), [...frame.members.keys()]);
  return (
    <div class="group-panel">
      {summary && <b>{wordsIn(summary, language.value)}</b>}
      {Lanes ? <Lanes recording={recording} atMs={atMs} /> : <Logs members={frame.members} />}
      <p class="muted">{wordsIn(legend, language.value)}</p>
    </div>
  );
}

function Logs({ members }: Pick<Frame, 'members'>) {
  return [...members].map(([name, { log }]) => (
    <div key={name}>
      {name}
      <code class="log">
        {log.map(({ text, number, isCommitted }, index) => (
          <i key={index} class={isCommitted ? 'locked' : ''}>
            <sup>{number}</sup>
            {text}
          </i>
        ))}
      </code>
    </div>
  ));
}

/** The address has priority over the latest run. */
function useChoice({ scenarios }: Simulation, events: RingProps['events']): Choice {
  const started = events.find(({ code }) => code === 'start')?.['params'] as
    | { scenario?: string }
    | undefined;
  const wanted = parameter('scenario') ?? started?.scenario ?? '';
  const scenario = scenarios.includes(wanted) ? wanted : (scenarios[0] ?? '');
  const shown = useRef(scenario);
  useEffect(() => {
    // The form above has selected another scenario.
    if (shown.current !== scenario) setParameters({ act: undefined, at: undefined, do: undefined });
    shown.current = scenario;
  }, [scenario]);
  return { scenario, act: Number(parameter('act') ?? 0), actions: readActions(parameter('do')), parameter };
}

interface PlayerProps {
  readonly recording: Recording;
  readonly atMs: number;
  /** The simulated time that passes in one tick. */
  readonly stepMs: number;
}

/** The playback controls: buttons, keyboard shortcuts and a slider. They change the playback time in the URL. */
function Player({ recording: { steps, untilMs }, atMs, stepMs }: PlayerProps) {
  const t = texts();
  const nextMs = steps.find((step) => step.atMs > atMs)?.atMs ?? untilMs;
  const isAtStep = steps.some((step) => step.atMs === atMs);
  const isPlaying = usePlaying(atMs, Math.min(nextMs, atMs + stepMs), isAtStep);
  const stopAt = (ms: number): void => {
    isPlaying.value = false;
    goTo(ms);
  };
  const moves: Readonly<Record<string, (() => void) | undefined>> = {
    ArrowLeft: () => stopAt(steps.findLast((step) => step.atMs < atMs)?.atMs ?? 0),
    ArrowRight: () => stopAt(nextMs),
    ' ': () => {
      isPlaying.value = !isPlaying.value;
      if (isPlaying.value) goTo(atMs === untilMs ? 0 : Math.min(nextMs, atMs + stepMs));
    },
  };
  useKeys(moves);
  return (
    <>
      <button type="button" class="primary" onClick={moves[' ']}>
        {isPlaying.value ? t.pause : t.play}
      </button>
      <button type="button" aria-label={t.back} onClick={moves['ArrowLeft']}>
        ←
      </button>
      <button type="button" aria-label={t.next} onClick={moves['ArrowRight']}>
        →
      </button>
      <input
        type="range"
        aria-label={t.time}
        max={Math.ceil(untilMs)}
        value={atMs}
        onInput={(event) => stopAt(event.currentTarget.valueAsNumber)}
      />
      <output aria-live="off">{Math.round(atMs)} ms</output>
    </>
  );
}

/** Returns whether the player runs. While it runs, each tick moves the time from `atMs` to `nextMs`. */
function usePlaying(atMs: number, nextMs: number, isAtStep: boolean): Signal<boolean> {
  const isPlaying = useSignal(false);
  useEffect(() => {
    if (nextMs === atMs) isPlaying.value = false;
    if (!isPlaying.value) return undefined;
    const timer = setTimeout(() => goTo(nextMs), isAtStep ? readingMs : tickMs);
    return () => clearTimeout(timer);
  }, [isPlaying.value, atMs, nextMs]);
  const latestRun = run.value?.id;
  const knownRun = useRef(latestRun);
  // When the user starts a new run of the lab, play the simulation from the beginning.
  useEffect(() => {
    if (latestRun === knownRun.current) return;
    knownRun.current = latestRun;
    goTo(0);
    isPlaying.value = true;
  }, [latestRun]);
  return isPlaying;
}

function useKeys(moves: Readonly<Record<string, (() => void) | undefined>>): void {
  const latest = useRef(moves);
  latest.current = moves;
  useEffect(() => {
    const listen = (event: KeyboardEvent): void => {
      const move = latest.current[event.key];
      const target = event.target as Element;
      // The space bar must still press a focused button or checkbox. A drop-down list keeps the focus after a
      // selection, so the player also handles its shortcuts while such a list is focused. The up and down arrows still
      // work in the list.
      const pressesButton = event.key === ' ' && target.matches('button, [type=checkbox]');
      const isForPlayer =
        (isForPage(event) && !pressesButton) || (target.matches('.lab select') && !event.altKey);
      // A side-by-side comparison has two players. The first player handles the key, and `defaultPrevented` stops the
      // second.
      if (move === undefined || !isForPlayer || event.defaultPrevented) return;
      event.preventDefault();
      move();
    };
    addEventListener('keydown', listen);
    return () => removeEventListener('keydown', listen);
  }, []);
}

/**
 * Parses the user's actions from the URL. Returns no actions if the text is malformed, or contains an administrative
 * command such as `/add`, which only built-in scenarios may send.
 */
function readActions(text = ''): Action[] {
  try {
    return text.includes('/') ? [] : parseActions(text);
  } catch {
    return [];
  }
}
