import type { FunctionComponent } from 'preact';
import type { Outcome } from '#contract/console/attempt-outcome.js';
import type { ScenarioText } from '#pictures/consensus/paxos-texts.js';
import type { Member, MemberEffect } from '#protocols/consensus/member.js';
import type { ProtocolEvent } from '#protocols/trace/protocol-event.js';
import type { Action } from '#simulator/group/action.js';
import type { Group, GroupMessage, MemberState, Timer, Turn } from '#simulator/group/group.js';

export type Language = 'en' | 'zh';
/** A text in English and in Chinese. */
export type Words = readonly [en: string, zh: string];

export interface Entry {
  readonly text: string;
  readonly isCommitted: boolean;
  /** The term of a Raft entry, or the number of a Paxos proposal. */
  readonly number?: number;
}

/** What the picture shows of a process while it runs. */
export interface View {
  readonly state: Words;
  readonly log: readonly Entry[];
  /** The CSS class of a state that must stand out. */
  readonly mark?: 'leader' | 'locked' | 'reserved' | 'waits' | 'unknown' | undefined;
  /** The time at which a service took the locks or the reservation that it still holds. */
  readonly heldFromMs?: number | undefined;
  /** The timer after which the process acts without a message. */
  readonly timer?: Timer | undefined;
  /** The outcome of the order, as far as the customer knows it. */
  readonly outcome?: Outcome | undefined;
}

export type MemberView = View & Pick<MemberState, 'isRunning' | 'isCut'>;

/** The facts of one step. The sentences of both languages are built from the same facts. */
export interface Facts {
  /** Selects the sentence. */
  readonly kind: string;
  readonly other?: string;
  readonly value?: string;
  readonly number?: number;
}

/** The parts of a sentence. `who` is one process or a list, and `s` is the English verb ending that agrees with it. */
export type Parts = Required<Facts> & { readonly who: string; readonly s: 's' | '' };
export type Sentences = Readonly<Record<string, (parts: Parts) => Words>>;

/** The state of all processes from `atMs` until the next frame. */
export interface Frame {
  readonly atMs: number;
  readonly members: ReadonlyMap<string, MemberView>;
  /** Pairs of processes without a connection, as in `Group.unlinked`. */
  readonly unlinked: readonly string[];
  /** The numbers of messages and events so far. */
  readonly messageCount: number;
  readonly eventCount: number;
}

export interface Step extends Facts {
  /** The time of the frame that shows the result of the step. */
  readonly atMs: number;
  readonly who: readonly string[];
  /** The label of a lost message. */
  readonly label?: Words;
}

/** A whole run. Frames and steps are in the order of their times, which differ by at least a microsecond. */
export interface Recording {
  readonly frames: readonly Frame[];
  readonly steps: readonly Step[];
  readonly messages: ReadonlyArray<GroupMessage<unknown>>;
  readonly events: readonly ProtocolEvent[];
  readonly untilMs: number;
}

export interface Choice {
  readonly scenario: string;
  readonly act: number;
  readonly actions: readonly Action[];
  /** Values of the form above the picture, as texts. */
  readonly parameter: (name: string) => string | undefined;
}

/** One scenario, ready to run. The same seed and actions give the same run. */
export interface Setup<Message, Shown extends View> {
  readonly group: Group<Message>;
  readonly untilMs: number;
  readonly newMember: (name: string) => Member<Message>;
  viewOf(name: string, member: Member<Message>, state: MemberState): Shown;
}

/** The simulation of a lab: its scenarios, and the words for what happens in them. */
export interface Simulation<Message = unknown, Shown extends View = View> {
  readonly scenarios: readonly string[];
  /** A tenth of the time that a message travels. It sets the speed of the player. */
  readonly frameMs: number;
  /** True if processes of the same role share a column. Otherwise all processes form a ring. */
  readonly hasColumns: boolean;
  readonly textOf: (scenario: string, language: Language) => ScenarioText;
  /** Titles of the groups that a scenario compares. */
  readonly actsOf: (choice: Choice, language: Language) => string[];
  setUp(choice: Choice): Setup<Message, Shown>;
  labelOf(message: Message): Words;
  /** True for background traffic, such as a heartbeat, which is drawn as a dot without its label. */
  isBackground?(message: Message): boolean;
  /** Returns what a process did in its turn, or undefined if the turn is not worth a step. */
  tell(turn: Turn<Message>, before: Shown, after: Shown, group: Group<Message>): Facts | undefined;
  readonly sentences: Sentences;
  /** Kinds of steps that several processes can share, as in "server-2 and server-3 vote for server-1". */
  readonly shared: readonly string[];
  /** Kinds of steps that repeat, such as retries. Each is told only once between two faults. */
  readonly repeating: readonly string[];
  /** Explains the panel beside the picture. */
  readonly legend: Words;
  /** Returns what an observer of all processes knows after these events. */
  readonly summaryOf?: (events: readonly ProtocolEvent[], members: readonly string[]) => Words;
  /** True if a visitor can send commands to the leader. */
  readonly takesCommands?: boolean;
  /** True if a message that cannot be delivered is no step, because a dead server would cause too many of them. */
  readonly hidesLosses?: boolean;
  /** Replaces the logs in the panel. */
  readonly Lanes?: FunctionComponent<{ readonly recording: Recording; readonly atMs: number }>;
  /** Compares all acts of the scenario, below the picture. */
  readonly Comparison?: FunctionComponent<{ readonly scenario: string }>;
}

/** A number of the form, if it is within its bounds. */
export function numberOf({ parameter }: Choice, name: string, min: number, max: number): number | undefined {
  const value = Number(parameter(name) ?? NaN);
  return Number.isInteger(value) && value >= min && value <= max ? value : undefined;
}

export function seedOf(choice: Choice): number {
  return numberOf(choice, 'seed', 0, 1e9) ?? 1;
}

/** Returns the effects of one kind that a turn had. */
export function effectsOf<Message, Kind extends MemberEffect<Message>['kind']>(
  { effects }: Turn<Message>,
  kind: Kind,
): Array<Extract<MemberEffect<Message>, { readonly kind: Kind }>> {
  return effects.filter((effect) => effect.kind === kind) as never;
}

/** The customer is no process, and has a name in each language. */
export function memberName(name: string, language: Language): string {
  return name === 'customer' && language === 'zh' ? '顾客' : name;
}

export function wordsIn([en, zh]: Words, language: Language): string {
  return language === 'en' ? en : zh;
}
