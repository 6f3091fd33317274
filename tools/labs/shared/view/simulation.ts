import type { FunctionComponent } from 'preact';
import type { Outcome } from '#contract/console/attempt-outcome.js';
import type { ScenarioText } from '../texts/lab-texts.js';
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
  /** The CSS class that highlights the process while it is in a notable state. Undefined in all other states. */
  readonly mark?: 'leader' | 'locked' | 'reserved' | 'waits' | 'unknown' | undefined;
  /** The time at which a service took the locks or the reservation that it still holds. */
  readonly heldFromMs?: number | undefined;
  /** The pending timeout, such as an election timeout, at which the process will act unless a message arrives first. */
  readonly timer?: Timer | undefined;
  /** The outcome of the order, as far as the customer knows it. */
  readonly outcome?: Outcome | undefined;
}

export type MemberView = View & Pick<MemberState, 'isRunning' | 'isCut'>;

/** Describes what happened in one step of a run. The English and the Chinese narration are both built from these facts. */
export interface Facts {
  /** The key of the sentence template in `Simulation.sentences`. */
  readonly kind: string;
  readonly other?: string;
  readonly value?: string;
  readonly number?: number;
}

/**
 * The values that a sentence template receives. `who` names one process or several, and `s` is the English verb ending
 * that agrees with `who`.
 */
export type Parts = Required<Facts> & { readonly who: string; readonly s: 's' | '' };
export type Sentences = Readonly<Record<string, (parts: Parts) => Words>>;

/** The state of all processes from `atMs` until the next frame. */
export interface Frame {
  readonly atMs: number;
  readonly members: ReadonlyMap<string, MemberView>;
  /** Pairs of processes whose connection is broken, each as two names separated by a space. */
  readonly unlinked: readonly string[];
  /** The number of entries of `Recording.messages`, and of `Recording.events`, that exist up to this frame. */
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

/**
 * A whole simulation run. `frames` and `steps` are each sorted by time, and consecutive times differ by at least a
 * microsecond.
 */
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
  /** Returns the value of a field in the lab's parameter form, as a string. */
  readonly parameter: (name: string) => string | undefined;
}

/** One scenario, ready to run. The same seed and actions give the same run. */
export interface Setup<Message, Shown extends View> {
  readonly group: Group<Message>;
  readonly untilMs: number;
  readonly newMember: (name: string) => Member<Message>;
  viewOf(name: string, member: Member<Message>, state: MemberState): Shown;
}

/** The simulation of a lab: its scenarios, and the texts that narrate what happens in them. */
export interface Simulation<Message = unknown, Shown extends View = View> {
  readonly scenarios: readonly string[];
  /** The time unit of playback: a tenth of a message's network delay. The player's speed is proportional to this value. */
  readonly frameMs: number;
  /** Groups the processes into columns. Without this function, all processes form a ring. */
  readonly columnsOf?: (names: readonly string[]) => string[][];
  readonly textOf: (scenario: string, language: Language) => ScenarioText;
  /** Returns the titles of a scenario's acts. An act is a variant that the user can select, such as one commit protocol. */
  readonly actsOf: (choice: Choice, language: Language) => string[];
  setUp(choice: Choice): Setup<Message, Shown>;
  labelOf(message: Message): Words;
  /** True for background traffic, such as a heartbeat, which is drawn as a dot without its label. */
  isBackground?(message: Message): boolean;
  /**
   * Returns the facts to narrate about a turn, in which a process handles one event. Returns undefined if the turn is
   * not worth narrating.
   */
  tell(turn: Turn<Message>, before: Shown, after: Shown, group: Group<Message>): Facts | undefined;
  readonly sentences: Sentences;
  /**
   * Kinds of steps that are merged into one sentence when several processes take them at about the same time, as in
   * "server-2 and server-3 vote for server-1".
   */
  readonly shared: readonly string[];
  /** Kinds of steps that repeat, such as retries. An identical step is narrated again only after a fault or a recovery. */
  readonly repeating: readonly string[];
  /** Explains the panel beside the picture. */
  readonly legend: Words;
  /** Returns a summary of the whole system's state after these events, which is shown beside the picture. */
  readonly summaryOf?: (events: readonly ProtocolEvent[], members: readonly string[]) => Words;
  /** True if the user of the page can send commands to the leader. */
  readonly takesCommands?: boolean;
  /** True if undeliverable messages are not narrated, because a crashed server would cause too many such steps. */
  readonly hidesLosses?: boolean;
  /** A component that the panel beside the picture shows instead of the processes' logs. */
  readonly Lanes?: FunctionComponent<{ readonly recording: Recording; readonly atMs: number }>;
  /** A component below the picture that compares the results of all variants (acts) of the scenario. */
  readonly Comparison?: FunctionComponent<{ readonly scenario: string }>;
}

/** Returns an integer field of the lab's parameter form, or undefined if the value is missing, invalid or out of bounds. */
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

/** Returns the display name of a member. Process names are never translated, but "customer" is an ordinary word. */
export function memberName(name: string, language: Language): string {
  return name === 'customer' && language === 'zh' ? '顾客' : name;
}

export function wordsIn([en, zh]: Words, language: Language): string {
  return language === 'en' ? en : zh;
}
