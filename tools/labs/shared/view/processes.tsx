import type { Action } from '#simulator/group/action.js';
import type { Timer } from '#simulator/group/group.js';
import { OutcomeMark } from '#console/page/parts/outcome-mark.js';
import { duration, language, translations } from '#console/page/shell/language.js';
import type { momentOf } from './record.js';
import { memberName, wordsIn, type MemberView, type Simulation } from './simulation.js';
import { spreadMessages } from './spread-messages.js';

const texts = translations(
  {
    group: 'Processes and messages',
    stop: (name: string) => `Stop ${name}`,
    start: (name: string) => `Start ${name}`,
    drop: (name: string, from: string, to: string) => `Drop “${name}” from ${from} to ${to}`,
    down: 'down',
    cut: 'cut off',
    locked: 'locked',
    reserved: 'reserved',
  },
  {
    group: '进程与消息',
    stop: (name) => `停止 ${name}`,
    start: (name) => `启动 ${name}`,
    drop: (name, from, to) => `丢弃从 ${from} 到 ${to} 的“${name}”`,
    down: '已停机',
    cut: '已断开',
    locked: '已锁定',
    reserved: '已预留',
  },
);

interface ProcessesProps {
  readonly simulation: Simulation;
  readonly moment: ReturnType<typeof momentOf>;
  readonly atMs: number;
  /** The names of the processes to highlight, because the narration above the picture currently describes them. */
  readonly active: readonly string[];
  /** Adds a user action, such as stopping a process, at the current playback time. `action.atMs` is ignored. */
  readonly add: (action: Action) => void;
}

/** A position in the picture, as fractions (0 to 1) of its width and height. */
type Place = readonly [x: number, y: number];

/** A scenario disables a timer by setting its deadline beyond this time. Such a timer gets no countdown. */
const maxTimerMs = 1e6;
/** With more messages in flight, only the first message of each kind has a label, and the others are dots. */
const maxLabels = 10;

/** Draws the processes, their connections and the messages in flight. */
export function Processes({ simulation, moment, atMs, active, add }: ProcessesProps) {
  const { members, messages, unlinked } = moment;
  const t = texts();
  const names = [...members.keys()];
  const columns = simulation.columnsOf?.(names);
  const placeOf = (name: string): Place =>
    columns ? placeInColumns(name, columns) : placeInRing(name, names);
  const links = columns
    ? columns.flatMap((column, index) =>
        column.flatMap((one) => (columns[index + 1] ?? []).map((other) => [one, other])),
      )
    : names.flatMap((one, index) => names.slice(index + 1).map((other) => [one, other]));
  const kinds = messages.map(({ message }) => simulation.labelOf(message)[0].split(' ')[0]);
  const rows = Math.max(3, ...(columns ?? []).map(({ length }) => length));
  return (
    <div
      class={columns?.length === 3 ? 'ring wide' : 'ring'}
      role="group"
      aria-label={t.group}
      style={{ '--rows': rows }}
      // Preact calls a new `ref` function after each rendering.
      ref={(picture) => spreadMessages(picture)}
    >
      <div>
        <svg viewBox="0 0 1 1" preserveAspectRatio="none" aria-hidden="true">
          {links.map((pair) => {
            const isBroken =
              unlinked.includes(pair.join(' ')) || pair.some((name) => members.get(name)?.isCut);
            return (
              <path key={pair.join()} class={isBroken ? 'down' : ''} d={`M${pair.map(placeOf).join('L')}`} />
            );
          })}
        </svg>
        {[...members].map(([name, view]) => (
          <Process
            key={name}
            {...{ name, view, atMs, add }}
            place={placeOf(name)}
            isActive={active.includes(name)}
          />
        ))}
        {messages.map(({ id, from, to, sentAtMs, arrivesAtMs, message }, index) => {
          const label = wordsIn(simulation.labelOf(message), language.value);
          const [[x, y], [toX, toY]] = [placeOf(from), placeOf(to)];
          // A message moves along only the middle part of its link, so that it does not cover its sender or receiver.
          // With three columns the links are shorter, so that part is smaller.
          const range = columns?.length === 3 ? 0.16 : 0.36;
          const part = 0.5 + range * ((atMs - sentAtMs) / (arrivesAtMs - sentAtMs) - 0.5);
          const isRepeated = messages.length > maxLabels && kinds.indexOf(kinds[index]) < index;
          const arrowed = toX > x + 0.01 ? `${label} ›` : toX < x - 0.01 ? `‹ ${label}` : label;
          return (
            <button
              key={id}
              type="button"
              class="in-flight"
              style={styleOf([x + (toX - x) * part, y + (toY - y) * part])}
              title={t.drop(label, from, to)}
              onClick={() => add({ atMs, verb: 'drop', message: id })}
            >
              {isRepeated || simulation.isBackground?.(message) ? '' : arrowed}
            </button>
          );
        })}
      </div>
    </div>
  );
}

interface ProcessProps extends Pick<ProcessesProps, 'atMs' | 'add'> {
  readonly name: string;
  readonly view: MemberView;
  readonly place: Place;
  readonly isActive: boolean;
}

function Process({ name, view, place, isActive, atMs, add }: ProcessProps) {
  const t = texts();
  const { isRunning, isCut, state, mark = '', heldFromMs, timer, outcome } = view;
  return (
    <button
      type="button"
      class={`member ${isRunning ? mark : 'down'}`}
      aria-current={isActive}
      style={styleOf(place)}
      title={isRunning ? t.stop(name) : t.start(name)}
      onClick={() => add({ atMs, verb: isRunning ? 'stop' : 'start', member: name })}
    >
      {timer !== undefined && timer.untilMs < maxTimerMs && <Countdown timer={timer} atMs={atMs} />}
      <span>
        <b>
          {memberName(name, language.value)} {outcome !== undefined && <OutcomeMark outcome={outcome} />}
          {isCut && <em>{t.cut}</em>}
        </b>
        {isRunning ? wordsIn(state, language.value) : t.down}
        {heldFromMs !== undefined && (
          <b>
            {t[mark as 'locked']} {duration(Math.max(0, atMs - heldFromMs))}
          </b>
        )}
      </span>
    </button>
  );
}

/** Shows the remaining time of a timer, inside a circular progress bar that empties as the timer runs. */
function Countdown({ timer: { fromMs, untilMs }, atMs }: { readonly timer: Timer; readonly atMs: number }) {
  const leftMs = Math.max(0, untilMs - atMs);
  return (
    <i class="countdown" style={{ '--left': `${(100 * leftMs) / (untilMs - fromMs)}%` }}>
      {untilMs - fromMs < 1_000 ? Math.round(leftMs) : (leftMs / 1_000).toFixed(1)}
    </i>
  );
}

function placeInColumns(name: string, columns: readonly string[][]): Place {
  const index = columns.findIndex((one) => one.includes(name));
  const column = columns[index] ?? [];
  return [
    index / (columns.length - 1),
    column.length === 1 ? 0.5 : column.indexOf(name) / (column.length - 1),
  ];
}

/**
 * Returns the position of a process on a ring that is stretched to fill the picture. The processes are placed
 * clockwise, starting at the top, or at the top left if their number is even.
 */
function placeInRing(name: string, names: readonly string[]): Place {
  const angles = names.map((_, index) => (Math.PI * (2 * index - 1 + (names.length % 2))) / names.length);
  const shareOf = (values: readonly number[]): number =>
    ((values[names.indexOf(name)] ?? 0) - Math.min(...values)) / (Math.max(...values) - Math.min(...values));
  return [shareOf(angles.map(Math.sin)), 1 - shareOf(angles.map(Math.cos))];
}

function styleOf([x, y]: Place): { left: string; top: string } {
  return { left: `${100 * x}%`, top: `${100 * y}%` };
}
