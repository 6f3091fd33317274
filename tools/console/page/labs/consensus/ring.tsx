import { useSignal, type Signal } from '@preact/signals';
import { useEffect, useRef } from 'preact/hooks';
import { parseActions, writeAction, type Action } from '#simulator/group/action.js';
import { OutcomeMark } from '../../parts/outcome-mark.js';
import { parameter, setParameters } from '../../shell/address.js';
import { duration, language, translations } from '../../shell/language.js';
import { run } from '../../shell/live.js';
import type { PictureProps } from '../lab-view.js';
import type { Choice, Simulation, Moment } from './simulation.js';
import { memberName } from './member-name.js';

export interface RingProps extends PictureProps {
  readonly simulation: Simulation;
}

const texts = translations(
  {
    time: 'Simulated time',
    play: 'Play',
    pause: 'Pause',
    hint: 'Click on a message to drop it, and on a process to stop or start it. Later changes are then forgotten.',
    undo: 'Undo my changes',
    stop: (name: string) => `Stop ${name}`,
    start: (name: string) => `Start ${name}`,
    drop: (name: string, from: string, to: string) => `Drop ${name} from ${from} to ${to}`,
    down: 'down',
    cut: 'cut off',
    group: 'Processes and messages',
    locked: (time: string) => `locked ${time}`,
    reserved: (time: string) => `reserved ${time}`,
    steps: {
      ...{ ready: 'waits for an order', asks: 'asks the services', decided: 'has decided', ended: 'is done' },
      ...{ waits: 'waits', unknown: 'does not know', untouched: 'not asked yet' },
    } as Readonly<Record<string, string>>,
  },
  {
    time: '模拟时间',
    play: '播放',
    pause: '暂停',
    hint: '点击消息可丢弃它，点击进程可停止或启动它。之后的更改随即失效。',
    undo: '撤销我的更改',
    stop: (name) => `停止 ${name}`,
    start: (name) => `启动 ${name}`,
    drop: (name, from, to) => `丢弃从 ${from} 到 ${to} 的 ${name}`,
    down: '已停机',
    cut: '已断开',
    group: '进程与消息',
    locked: (time) => `已锁定 ${time}`,
    reserved: (time) => `已预留 ${time}`,
    steps: {
      ...{ ready: '等待订单', asks: '询问各服务', decided: '已决定', ended: '已完成' },
      ...{ waits: '等待', unknown: '不知道结果', untouched: '尚未收到请求' },
      ...{ prepared: '已准备', 'pre-committed': '已预提交', tried: '已预留', applied: '已执行' },
      ...{ committed: '已提交', confirmed: '已确认', aborted: '已中止', cancelled: '已取消' },
      ...{ leader: '领导者', follower: '跟随者', candidate: '候选者', 'pre-candidate': '预候选者' },
      ...{ promised: '已承诺', accepted: '已接受', chosen: '已选定', learned: '已学到', read: '已读取' },
    },
  },
);

/** Real time of a frame. */
const realFrameMs = 50;
/** Time passes faster while no message is in flight. */
const idlePace = 4;
/** Moment of the first picture, when a message is in flight. */
const firstFrame = 15;

/**
 * The processes of a group in a ring, with their messages. The cores run in this page. The address has the scenario, the
 * time and the visitor's actions, so that a link shows the same moment.
 */
export function Ring({ simulation, events }: RingProps) {
  const t = texts();
  const choice = useChoice(simulation, events);
  const { act, actions } = choice;
  const untilMs = simulation.durationOf(choice);
  const atMs = Math.min(untilMs, Number(parameter('at') ?? firstFrame * simulation.frameMs) || 0);
  const moment = simulation.runUntil(choice, atMs);
  /** An action in the past starts a new branch of time. */
  const add = (action: Action): void => {
    const earlier = actions.filter((one) => one.atMs <= atMs);
    setParameters({ do: [...earlier, action].map(writeAction).join(';') });
  };
  const { situation, lesson } = simulation.textOf(choice.scenario, language.value);
  const { Lanes, Comparison } = simulation;
  return (
    <div class="group-simulation">
      <div class="group-controls">
        {simulation.actsOf(choice, language.value).map((title, index) => (
          <button
            key={title}
            type="button"
            aria-pressed={index === act}
            onClick={() => setParameters({ act: String(index), do: undefined })}
          >
            {title}
          </button>
        ))}
      </div>
      <p>{situation}</p>
      <Processes moment={moment} atMs={atMs} add={add} />
      <div class="group-time">
        <Time {...{ atMs, untilMs, frameMs: simulation.frameMs, isIdle: moment.messages.length === 0 }} />
        {Lanes !== undefined && <Lanes choice={choice} />}
      </div>
      {actions.length > 0 && (
        <div class="group-controls">
          <button type="button" onClick={() => setParameters({ do: undefined })}>
            {t.undo}
          </button>
        </div>
      )}
      {atMs >= untilMs && actions.length === 0 ? (
        <p class="lesson">{lesson}</p>
      ) : (
        <p class="muted">{t.hint}</p>
      )}
      {Comparison !== undefined && <Comparison choice={choice} />}
    </div>
  );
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

interface TimeProps {
  readonly atMs: number;
  readonly untilMs: number;
  readonly frameMs: number;
  /** No message is in flight. */
  readonly isIdle: boolean;
}

function Time({ atMs, untilMs, frameMs, isIdle }: TimeProps) {
  const t = texts();
  const isPlaying = usePlayer(atMs, untilMs, isIdle ? idlePace * frameMs : frameMs);
  const button = useRef<HTMLButtonElement>(null);
  const latestRun = run.value?.id;
  const knownRun = useRef(latestRun);
  // A run shows its simulation at once, also where the player is below the fold.
  useEffect(() => {
    if (latestRun === knownRun.current) return;
    knownRun.current = latestRun;
    setParameters({ at: '0' });
    isPlaying.value = true;
    button.current?.scrollIntoView({ block: 'nearest' });
  }, [latestRun]);
  return (
    <>
      <button type="button" ref={button} onClick={() => (isPlaying.value = !isPlaying.value)}>
        {isPlaying.value ? t.pause : t.play}
      </button>
      <input
        type="range"
        aria-label={t.time}
        min={0}
        max={untilMs}
        step={frameMs}
        value={atMs}
        onInput={(event) => setParameters({ at: event.currentTarget.value })}
      />
      <b>{atMs} ms</b>
    </>
  );
}

/** Moves the time in the address on while it is playing. */
function usePlayer(atMs: number, untilMs: number, stepMs: number): Signal<boolean> {
  const isPlaying = useSignal(false);
  useEffect(() => {
    if (!isPlaying.value) return undefined;
    const next = Math.min(untilMs, atMs + stepMs);
    const timer = setTimeout(() => setParameters({ at: String(next) }), realFrameMs);
    if (next === atMs) isPlaying.value = false;
    return () => clearTimeout(timer);
  }, [isPlaying.value, atMs]);
  return isPlaying;
}

/** An address that somebody has changed by hand shows the scenario alone. */
function readActions(text = ''): Action[] {
  try {
    return parseActions(text);
  } catch {
    return [];
  }
}

interface ProcessesProps {
  readonly moment: Moment;
  readonly atMs: number;
  readonly add: (action: Action) => void;
}

function Processes({ moment: { members, messages, hub }, atMs, add }: ProcessesProps) {
  const t = texts();
  const places = new Map(
    members.map(({ name }, index) => [
      name,
      hub === undefined ? placeOf(index, members.length) : levelOf(index, members.length),
    ]),
  );
  return (
    <div class={hub === undefined ? 'ring' : 'ring levels'} role="group" aria-label={t.group}>
      {hub !== undefined && <Links hub={places.get(hub)} places={[...places.values()]} />}
      {members.map(({ name, state: { isRunning, isCut }, doing, number, log, held, outcome }) => (
        <button
          key={name}
          type="button"
          class={`member ${isRunning ? (isCut ? 'silent' : '') : 'down'} ${held?.kind ?? ''}`}
          style={styleOf(places.get(name))}
          title={isRunning ? t.stop(name) : t.start(name)}
          onClick={() => add({ atMs, verb: isRunning ? 'stop' : 'start', member: name })}
        >
          <b>
            {memberName(name)} {outcome !== undefined && <OutcomeMark outcome={outcome} />}
          </b>
          <span>{isRunning ? (isCut ? t.cut : `${t.steps[doing] ?? doing} ${number || ''}`) : t.down}</span>
          {held !== undefined && <span class="held">{t[held.kind](duration(held.ms))}</span>}
          {(log.length > 0 || hub === undefined) && (
            <code class="log">
              {log.map(({ text, isCommitted }, index) => (
                <i key={index} class={isCommitted ? 'committed' : ''}>
                  {text}
                </i>
              ))}
            </code>
          )}
        </button>
      ))}
      {messages.map(({ name, message: { id, from, to, sentAtMs, arrivesAtMs } }) => (
        <button
          key={id}
          type="button"
          class="in-flight"
          style={styleOf(
            between(places.get(from), places.get(to), (atMs - sentAtMs) / (arrivesAtMs - sentAtMs)),
          )}
          title={t.drop(name, from, to)}
          aria-label={t.drop(name, from, to)}
          onClick={() => add({ atMs, verb: 'drop', message: id })}
        >
          <code>{name}</code>
        </button>
      ))}
    </div>
  );
}

interface Place {
  readonly x: number;
  readonly y: number;
}

/** Shares of the width and the height, from the top in the direction of a clock. */
function placeOf(index: number, count: number): Place {
  const angle = (2 * Math.PI * index) / count - Math.PI / 2;
  return { x: 0.5 + 0.5 * Math.cos(angle), y: 0.5 + 0.5 * Math.sin(angle) };
}

/** The first member above the second one, and all others below it. */
function levelOf(index: number, count: number): Place {
  return index < 2 ? { x: 0.5, y: index / 2 } : { x: (index - 2) / Math.max(1, count - 3), y: 1 };
}

/** The connections of the member that talks to all others. */
function Links({
  hub = centre,
  places,
}: {
  readonly hub: Place | undefined;
  readonly places: readonly Place[];
}) {
  return (
    <svg viewBox="0 0 1 1" preserveAspectRatio="none" aria-hidden="true">
      {places.map(({ x, y }, index) => (
        <path key={index} d={`M${hub.x} ${hub.y}L${x} ${y}`} />
      ))}
    </svg>
  );
}

const centre: Place = { x: 0.5, y: 0.5 };

function between(from: Place = centre, to: Place = centre, share: number): Place {
  // A message leaves at the edge of its sender, and disappears at the edge of its receiver.
  const part = 0.16 + 0.68 * share;
  return { x: from.x + (to.x - from.x) * part, y: from.y + (to.y - from.y) * part };
}

/** Processes at the edge are completely visible. */
function styleOf({ x, y }: Place = centre): { left: string; top: string } {
  return {
    left: `calc(var(--half-width) + (100% - 2 * var(--half-width)) * ${x})`,
    top: `calc(var(--half-height) + (100% - 2 * var(--half-height)) * ${y})`,
  };
}
