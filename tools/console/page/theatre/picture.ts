import type { ProtocolEvent, What } from '#protocols/trace/protocol-event.js';
import type { Message } from '#protocols/trace/causal-order.js';
import { customer, outcomeOfCode } from '#protocols/trace/customer.js';
import { laneOf, lanesOf } from '#protocols/trace/lanes.js';
import { waitsOf } from '#protocols/trace/measure.js';
import { timelineOf, type PauseEntry, type StepEntry } from '#protocols/trace/timeline.js';

/** A vertical line of the diagram: one process, or all instances of a participant. */
export interface Lane {
  readonly title: string;
  readonly processes: readonly string[];
}

/** Symbols. The first three are the outcomes of a call, and the states of a process. */
export type MarkName =
  | 'success'
  | 'failure'
  | 'timeout'
  | 'record'
  | 'forced-record'
  | 'fault'
  | 'takeover'
  | 'event';

/** `leaves` and `arrives` are the two halves of a message that has a row at each end. `broken`: a fault has dropped it. */
export type Ending = 'delivered' | 'lost' | 'broken' | 'leaves' | 'arrives';

export interface Arrow {
  readonly from: number;
  readonly to: number;
  readonly ending: Ending;
  readonly message: Message;
}

/** One step: either a message, or an event in one lane. */
export interface StepRow {
  readonly kind: 'step';
  /** From 1. */
  readonly number: number;
  readonly entry: StepEntry;
  readonly atUs: number;
  readonly lane: number;
  readonly arrow: Arrow | undefined;
  readonly mark: MarkName | undefined;
}

export type PauseRow = PauseEntry;

export type Row = StepRow | PauseRow;

/** `silent`: paused. `gone`: crashed. `unsure`: the customer, from a request that times out until the outcome is known. */
export type LaneState = 'runs' | 'silent' | 'gone' | 'unsure';

/** Part of a lane, from one row to another. */
export interface LanePart {
  readonly lane: number;
  readonly fromRow: number;
  readonly toRow: number;
  readonly state: LaneState;
}

/** Time in which a branch waits for the decision, and holds locks or a reservation. */
export interface Band {
  readonly lane: number;
  readonly fromRow: number;
  /** Undefined while the branch is in doubt. */
  readonly toRow: number | undefined;
  /** Lane of the instance that ended the wait. */
  readonly endLane: number;
}

export interface Picture {
  readonly lanes: readonly Lane[];
  readonly rows: readonly Row[];
  readonly steps: readonly StepRow[];
  readonly parts: readonly LanePart[];
  readonly bands: readonly Band[];
  readonly startUs: number;
  readonly endUs: number;
}

interface PictureOptions {
  /** One lane for all instances of a participant, for a narrow picture. */
  readonly isGrouped?: boolean;
}

/** The space-time diagram of a transaction, without sizes and texts. */
export function pictureOf(
  events: readonly ProtocolEvent[],
  { isGrouped = false }: PictureOptions = {},
): Picture {
  const lanes = isGrouped ? groupedLanes(events) : lanesOf(events).map(alone);
  const find = finder(lanes);
  const rows: Row[] = [];
  const steps: StepRow[] = [];
  for (const entry of timelineOf(events)) {
    const row = entry.kind === 'pause' ? entry : stepRow(entry, steps.length + 1, find);
    if (row === undefined) continue;
    rows.push(row);
    if (row.kind === 'step') steps.push(row);
  }
  return {
    lanes,
    rows,
    steps,
    parts: [...partsOf(rows, lanes), ...unsurePart(rows)],
    bands: [...bandsOf(events, rows, find), ...localBand(rows)],
    startUs: steps[0]?.atUs ?? 0,
    endUs: steps.reduce((latest, { entry }) => Math.max(latest, entry.untilUs), 0),
  };
}

type FindLane = (process: string) => number | undefined;

function finder(lanes: readonly Lane[]): FindLane {
  const names = lanes.flatMap(({ processes }) => processes);
  const laneOfName = lanes.flatMap(({ processes }, lane) => processes.map(() => lane));
  return (process) => {
    const place = laneOf(process, names);
    return place === undefined ? undefined : laneOfName[place];
  };
}

function alone(process: string): Lane {
  return { title: process, processes: [process] };
}

/** The caller and the coordinators keep their own lanes: a takeover is between two of them. */
function groupedLanes(events: readonly ProtocolEvent[]): Lane[] {
  const names = lanesOf(events);
  const others = names.splice(names[0] === customer ? 2 : 1);
  const groups = new Map<string, string[]>();
  for (const name of others) {
    const title = name.startsWith('coordinator') ? name : name.replace(/-\d+$/, '');
    groups.set(title, [...(groups.get(title) ?? []), name]);
  }
  const grouped = [...groups].map(([title, processes]): Lane => {
    const [only] = processes;
    return processes.length === 1 && only !== undefined ? alone(only) : { title, processes };
  });
  return [...names.map(alone), ...grouped];
}

function stepRow(entry: StepEntry, number: number, find: FindLane): StepRow | undefined {
  const { step } = entry;
  const base = { kind: 'step', number, entry, atUs: step.atUs } as const;
  if (step.kind === 'local') {
    const lane = find(step.event.process);
    if (lane === undefined) return undefined;
    const mark = markOf(step.event.what);
    const to = entry.lostTo === undefined ? undefined : find(entry.lostTo);
    if (to === undefined || to === lane) return { ...base, lane, arrow: undefined, mark };
    const ends = {
      from: step.event.process,
      to: entry.lostTo ?? '',
      sentAtUs: step.atUs,
      receivedAtUs: undefined,
    };
    return {
      ...base,
      lane,
      arrow: { from: lane, to, ending: 'broken', message: { ...ends, text: '' } },
      mark,
    };
  }
  const { message } = step;
  const [from, to] = [find(message.from), find(message.to)];
  if (to === undefined) return undefined;
  if (from === undefined || from === to) return { ...base, lane: to, arrow: undefined, mark: 'event' };
  const endings = { delivered: 'delivered', lost: 'lost', sent: 'leaves', received: 'arrives' } as const;
  return { ...base, lane: to, arrow: { from, to, ending: endings[step.kind], message }, mark: undefined };
}

function markOf(what: What): MarkName {
  switch (what.kind) {
    case 'logged':
      return what.forced ? 'forced-record' : 'record';
    case 'did':
      return outcomeOfCode(what.state) ?? 'event';
    case 'decided-alone':
      return what.decision === 'committed' ? 'success' : 'failure';
    case 'ended':
      return outcomeOfCode(what.outcome) ?? 'event';
    case 'knows':
    case 'no-response':
      return what.outcome;
    case 'turned-away':
    case 'threw':
    case 'crashed':
    case 'diverged':
      return 'failure';
    case 'fault':
      return what.action === 'crash' ? 'failure' : what.action === 'pause' ? 'timeout' : 'fault';
    case 'took-over':
      return 'takeover';
    default:
      return 'event';
  }
}

/** Divides each lane where its process crashes, pauses or continues. */
function partsOf(rows: readonly Row[], lanes: readonly Lane[]): LanePart[] {
  const parts: LanePart[] = [];
  const open = lanes.map((): { fromRow: number; state: LaneState } => ({ fromRow: 0, state: 'runs' }));
  const change = (lane: number, row: number, state: LaneState): void => {
    const part = open[lane];
    // The other instances of a group continue.
    if (part === undefined || part.state === state || lanes[lane]?.processes.length !== 1) return;
    parts.push({ lane, fromRow: part.fromRow, toRow: row, state: part.state });
    open[lane] = { fromRow: row, state };
  };
  rows.forEach((row, index) => {
    if (row.kind === 'pause') return;
    if (row.arrow !== undefined && row.arrow.ending !== 'arrives') change(row.arrow.from, index, 'runs');
    const hasReached = row.arrow === undefined || /^(delivered|arrives)$/.test(row.arrow.ending);
    if (hasReached) change(row.lane, index, stateAfter(row));
  });
  open.forEach(({ fromRow, state }, lane) =>
    parts.push({ lane, fromRow, toRow: Math.max(0, rows.length - 1), state }),
  );
  return parts;
}

function unsurePart(rows: readonly Row[]): LanePart[] {
  const [timeout, later] = rows.filter((row) => whatOf(row)?.kind === 'knows');
  if (timeout === undefined) return [];
  const isKnown = later?.kind === 'step' && later.mark !== 'timeout';
  return [{ lane: 0, fromRow: 0, toRow: isKnown ? rows.indexOf(later) : rows.length - 1, state: 'unsure' }];
}

/** Undefined for a message or a pause. */
export function whatOf(row: Row): What | undefined {
  return row.kind === 'step' && row.entry.step.kind === 'local' ? row.entry.step.event.what : undefined;
}

function stateAfter({ entry: { step } }: StepRow): LaneState {
  if (step.kind !== 'local') return 'runs';
  const { what } = step.event;
  if (what.kind === 'crashed') return 'gone';
  if (what.kind !== 'fault') return 'runs';
  return what.action === 'crash' ? 'gone' : what.action === 'pause' ? 'silent' : 'runs';
}

function bandsOf(events: readonly ProtocolEvent[], rows: readonly Row[], find: FindLane): Band[] {
  const rowOf = new Map<string, number>();
  rows.forEach((row, index) => {
    if (row.kind === 'step' && row.entry.step.kind === 'local')
      rowOf.set(nameOf(row.entry.step.event), index);
  });
  return waitsOf(events).flatMap(({ from, until }): Band[] => {
    const lane = find(from.process);
    const fromRow = rowOf.get(nameOf(from));
    if (lane === undefined || fromRow === undefined) return [];
    const endLane = until === undefined ? undefined : find(until.process);
    return [
      {
        lane,
        fromRow,
        toRow: until === undefined ? undefined : rowOf.get(nameOf(until)),
        endLane: endLane ?? lane,
      },
    ];
  });
}

/** A local transaction keeps its locks from its first change to its end. */
function localBand(rows: readonly Row[]): Band[] {
  const events = rows.map(whatOf);
  const start = events.findIndex((what) => what?.kind === 'began');
  const [first, began] = [rows[start], events[start]];
  const fromRow = events.findIndex((what) => what?.kind === 'did');
  if (first?.kind !== 'step' || began?.kind !== 'began' || began.protocol !== 'local' || fromRow === -1)
    return [];
  const toRow = events.findIndex((what) => what?.kind === 'logged');
  return [{ lane: first.lane, fromRow, toRow: toRow === -1 ? undefined : toRow, endLane: first.lane }];
}

function nameOf({ process, atUs }: ProtocolEvent): string {
  return `${process} ${atUs}`;
}

const known = new WeakMap<readonly ProtocolEvent[], Map<boolean, Picture>>();

/** The same picture for the same events, so that several parts of the page can ask for it. */
export function knownPicture(events: readonly ProtocolEvent[], isGrouped: boolean): Picture {
  const pictures = known.get(events) ?? new Map<boolean, Picture>();
  known.set(events, pictures);
  const picture = pictures.get(isGrouped) ?? pictureOf(events, { isGrouped });
  pictures.set(isGrouped, picture);
  return picture;
}
