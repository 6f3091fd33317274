import type { ProtocolEvent } from '../protocol-event.js';
import type { Message, Step } from '../causal-order.js';
import { describeEvent, type Description } from './describe-event.js';
import { DiagramRow } from './diagram-row.js';
import { diagramWords, type DiagramWords } from './diagram-words.js';
import { laneOf, lanesOf, serviceOfBranch } from '../lanes.js';
import { timelineOf, type PauseEntry } from '../timeline.js';
import { columnsOf, wrap } from './wrap.js';

export interface DiagramOptions {
  readonly width?: number;
  readonly colour?: boolean;
  /** Processes from left to right, if the diagram shows no order. */
  readonly lanes?: readonly string[];
  readonly legend?: string;
  /** Default: English. */
  readonly language?: 'en' | 'zh';
  /** The time that is drawn as 0 ms. Default: the time of the first event. */
  readonly startUs?: number;
  /** Moments that belong to no lane, such as a fault of the database. Each is a line across all lanes. */
  readonly moments?: readonly Moment[];
}

export interface Moment {
  readonly atUs: number;
  readonly text: string;
  readonly zh?: string | undefined;
}

const defaultWidth = 120;
const firstLane = 10;
/** Columns for the texts of the last lane. */
const tail = 24;
const narrowestPitch = 8;
const widestPitch = 22;

/**
 * Draws the events of one transaction as a space-time diagram in plain text: a lane for each process, time in ms since
 * the first event at the left, causes above effects.
 */
export function drawDiagram(events: readonly ProtocolEvent[], options: DiagramOptions = {}): string {
  if (events.length === 0) return `${diagramWords[options.language ?? 'en'].nothing}\n`;
  return new Diagram(events, options).draw();
}

/** How a lane is drawn between events. */
type LaneState = 'runs' | 'silent' | 'gone';
const bars: Record<LaneState, string> = { runs: '│', silent: '┊', gone: ' ' };

class Diagram {
  private readonly lanes: readonly string[];
  private readonly pitch: number;
  private readonly states: LaneState[];
  private readonly rows: DiagramRow[] = [];
  private startUs: number | undefined;
  private lastUs = 0;
  /** The moments that are not drawn yet, the earliest first. */
  private moments: readonly Moment[];

  private readonly width: number;
  private readonly say: DiagramWords;

  constructor(
    private readonly events: readonly ProtocolEvent[],
    private readonly options: DiagramOptions,
  ) {
    const { width = defaultWidth } = options;
    this.width = width;
    this.say = diagramWords[options.language ?? 'en'];
    this.startUs = options.startUs;
    this.moments = [...(options.moments ?? [])].sort((a, b) => a.atUs - b.atUs);
    this.lanes = options.lanes ?? lanesOf(events);
    this.states = this.lanes.map(() => 'runs');
    const room = Math.floor((width - firstLane - tail) / Math.max(1, this.lanes.length - 1));
    this.pitch = Math.max(narrowestPitch, Math.min(widestPitch, room));
  }

  draw(): string {
    const timeline = timelineOf(this.events);
    this.header();
    for (const entry of timeline) {
      if (entry.kind === 'pause') {
        this.pause(entry);
        continue;
      }
      const { step, times, untilUs, lostTo } = entry;
      this.startUs ??= step.atUs;
      this.momentsUntil(step.atUs);
      this.lastUs = step.atUs;
      this.step(step, times > 1 ? this.say.repeats(times, this.offsetMs(untilUs)) : '');
      if (step.kind !== 'local' || lostTo === undefined) continue;
      const ends = { from: step.event.process, to: lostTo, sentAtUs: step.atUs, receivedAtUs: undefined };
      this.step({ kind: 'lost', atUs: step.atUs, message: { ...ends, text: this.say.responseLost } }, '');
    }
    this.momentsUntil(Infinity);
    const lines = this.rows.map((row) => row.toString(this.options.colour ?? false));
    return `${[...lines, '', this.options.legend ?? this.say.legend].join('\n')}\n`;
  }

  /** Names that are wider than a lane alternate between two lines. */
  private header(): void {
    const tooLong = this.lanes.some(
      (name, lane) => name.length >= this.pitch && lane < this.lanes.length - 1,
    );
    const top = new DiagramRow().put(firstLane - 4, 'ms', 'faint');
    const second = new DiagramRow();
    this.lanes.forEach((_, lane) => tooLong && second.put(this.column(lane), bars.runs, 'faint'));
    this.lanes.forEach((name, lane) => {
      (tooLong && lane % 2 === 1 ? second : top).put(this.column(lane), name, 'strong');
    });
    this.rows.push(...(tooLong ? [top, second] : [top]));
  }

  private momentsUntil(untilUs: number): void {
    for (const { atUs, text: en, zh = en } of this.moments.filter((moment) => moment.atUs <= untilUs)) {
      const text = this.options.language === 'zh' ? zh : en;
      this.lastUs = atUs;
      const label = `══ ↯ ${shortened(text, this.width - firstLane - 8)} ══`;
      const columns = this.column(this.lanes.length - 1) - firstLane + 1;
      const line = label + '═'.repeat(Math.max(0, columns - columnsOf(label)));
      this.rows.push(this.newRow(true).put(firstLane, line, 'bad'));
    }
    this.moments = this.moments.filter(({ atUs }) => atUs > untilUs);
  }

  private pause({ us, isCustomerWaiting }: PauseEntry): void {
    const row = new DiagramRow().put(firstLane - 3, '⋮', 'faint');
    this.states.forEach((state, lane) => row.put(this.column(lane), state === 'gone' ? ' ' : '┊', 'faint'));
    row.put(this.column(this.lanes.length - 1) + 3, `${(us / 1e6).toFixed(1)} s`, 'faint');
    if (isCustomerWaiting) row.put(this.column(0) + 2, `${this.say.customerWaits} `, 'strong');
    this.rows.push(row);
  }

  private step(step: Step, repeats: string): void {
    if (step.kind === 'local') return this.local(step.event, repeats);
    const { message } = step;
    const from = laneOf(message.from, this.lanes);
    const to = laneOf(message.to, this.lanes);
    if (to === undefined) return;
    if (from === undefined)
      return this.words(to, { symbol: '◦', text: this.say.unknownSender(message.text), style: 'plain' });
    if (step.kind !== 'received') this.states[from] = 'runs';
    if (step.kind === 'received' || step.kind === 'delivered') this.states[to] = 'runs';
    if (from === to) return this.words(from, { symbol: '↻', text: message.text, style: 'plain' });
    const text = `${message.text}${repeats}`;
    this.arrow(step.kind, { ...message, text }, from, to, step.kind === 'received' && step.again);
  }

  private local({ process, what }: ProtocolEvent, repeats: string): void {
    const lane = laneOf(process, this.lanes);
    if (lane === undefined) return;
    this.states[lane] = 'runs';
    const { symbol, text, style } = describeEvent(what, this.say, (branch) =>
      serviceOfBranch(this.events, branch),
    );
    this.words(lane, { symbol, text: `${text}${repeats}`, style });
    if (what.kind === 'crashed' || (what.kind === 'fault' && what.action === 'crash'))
      this.states[lane] = 'gone';
    if (what.kind === 'fault' && what.action === 'pause') this.states[lane] = 'silent';
  }

  /** Writes beside the lane, on the side with enough columns, else on several lines. */
  private words(lane: number, { symbol, text, style }: Description): void {
    const column = this.column(lane);
    const [right, left] = [this.width - column - 2, column - firstLane - 1];
    const onRight = columnsOf(text) <= right || right >= left;
    const lines = wrap(text, onRight ? right : left);
    lines.forEach((line, index) => {
      const row = this.newRow(index === 0).put(column, index === 0 ? symbol : bars.runs, style);
      row.put(onRight ? column + 2 : column - 1 - columnsOf(line), line, style);
      this.rows.push(row);
    });
  }

  private arrow(
    kind: Exclude<Step['kind'], 'local'>,
    message: Message,
    from: number,
    to: number,
    again: boolean,
  ): void {
    const row = this.newRow(true);
    const style = kind === 'lost' ? 'bad' : 'plain';
    const rightward = from < to;
    const [start, end] = rightward
      ? [this.column(from), this.column(to)]
      : [this.column(to), this.column(from)];
    const line = kind === 'received' ? '┄' : '─';
    for (let column = start + 1; column < end; column++) row.put(column, line, style);
    for (let lane = Math.min(from, to) + 1; lane < Math.max(from, to); lane++) {
      if (this.states[lane] !== 'gone') row.put(this.column(lane), kind === 'received' ? '┆' : '┼', style);
    }
    if (kind !== 'received') row.put(this.column(from), rightward ? '├' : '┤', style);
    const head = kind === 'lost' ? '✗' : kind === 'sent' ? '┄' : rightward ? '▶' : '◀';
    const headAt = rightward ? end - 1 : start + 1;
    row.put(headAt, head, style);
    if (kind === 'sent') row.put(rightward ? end - 3 : start + 1, '┄┄┄', style);
    this.label(
      row,
      labelsOf(kind, message, again ? this.say.again : this.say.sentAt(this.offsetMs(message.sentAtUs))),
      { start, end, rightward },
      style,
    );
    this.rows.push(row);
  }

  /** Writes on the arrow, near its sender, or beside an arrow that is too short. */
  private label(
    row: DiagramRow,
    texts: readonly string[],
    { start, end, rightward }: { start: number; end: number; rightward: boolean },
    style: Description['style'],
  ): void {
    const onArrow = texts.find((text) => columnsOf(text) + 4 <= end - start);
    if (onArrow !== undefined) {
      const indent = columnsOf(onArrow) + 6 <= end - start ? 2 : 1;
      row.put(rightward ? start + indent : end - indent - 1 - columnsOf(onArrow), ` ${onArrow} `, style);
      return;
    }
    const text = texts[0] ?? '';
    const room = this.width - end - 2;
    if (columnsOf(text) <= room || room >= start - firstLane) row.put(end + 2, shortened(text, room), style);
    else
      row.put(
        Math.max(firstLane, start - 1 - columnsOf(text)),
        shortened(text, start - firstLane - 1),
        style,
      );
  }

  private newRow(timed: boolean): DiagramRow {
    const row = new DiagramRow();
    if (timed) row.put(0, this.offsetMs(this.lastUs).padStart(firstLane - 2), 'faint');
    this.states.forEach((state, lane) => row.put(this.column(lane), bars[state], 'faint'));
    return row;
  }

  private offsetMs(atUs: number): string {
    return ((atUs - (this.startUs ?? atUs)) / 1000).toFixed(1);
  }

  private column(lane: number): number {
    return firstLane + lane * this.pitch;
  }
}

/** Possible labels of an arrow, the longest first. */
function labelsOf(kind: Exclude<Step['kind'], 'local'>, { text }: Message, suffix: string): string[] {
  // On a short arrow, `done` replaces `prepare: done`.
  const short = text.replace(/^[\w-]+: /, '');
  if (kind !== 'received') return [text, short];
  return [`${text}${suffix}`, `${short}${suffix}`, text, short];
}

function shortened(text: string, room: number): string {
  return text.length <= room ? text : `${text.slice(0, Math.max(0, room - 1))}…`;
}
