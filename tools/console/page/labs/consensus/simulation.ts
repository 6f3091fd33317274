import type { FunctionComponent } from 'preact';
import type { Outcome } from '#contract/console/attempt-outcome.js';
import type { ScenarioText } from '#pictures/consensus/paxos-texts.js';
import type { Action } from '#simulator/group/action.js';
import type { GroupMessage, MemberState } from '#simulator/group/group.js';
import type { Language } from '../../shell/language.js';

export interface Entry {
  readonly text: string;
  readonly isCommitted: boolean;
}

/** A group at one moment of simulated time. */
export interface Moment {
  readonly members: ReadonlyArray<{
    readonly name: string;
    readonly state: MemberState;
    /** The last step and its number, or the role and its term. */
    readonly doing: string;
    readonly number: number;
    readonly log: readonly Entry[];
    /** Locks or stock that this service holds, and for how long. */
    readonly held?: { readonly kind: 'locked' | 'reserved'; readonly ms: number };
    /** Outcome of the order, as the customer knows it. */
    readonly outcome?: Outcome;
  }>;
  /** The second member, if all others talk only to it. */
  readonly hub?: string;
  readonly messages: ReadonlyArray<{ readonly name: string; readonly message: GroupMessage<unknown> }>;
}

export interface Choice {
  readonly scenario: string;
  readonly act: number;
  readonly actions: readonly Action[];
  /** Values of the form above the picture, as texts. */
  readonly parameter: (name: string) => string | undefined;
}

/** The simulation of a lab. */
export interface Simulation {
  readonly scenarios: readonly string[];
  /** Simulated time of a frame, in which a message makes a small step. */
  readonly frameMs: number;
  readonly textOf: (scenario: string, language: Language) => ScenarioText;
  /** Titles of the groups that a scenario compares. */
  readonly actsOf: (choice: Choice, language: Language) => string[];
  readonly durationOf: (choice: Choice) => number;
  /** Runs the group from its beginning. The same seed and actions give the same simulation. */
  readonly runUntil: (choice: Choice, atMs: number) => Moment;
  /** Rows below the slider, with its scale. */
  readonly Lanes?: FunctionComponent<{ readonly choice: Choice }>;
  /** All groups of the scenario at once. */
  readonly Comparison?: FunctionComponent<{ readonly choice: Choice }>;
}

/** A number of the form, if it is within its bounds. */
export function numberOf({ parameter }: Choice, name: string, min: number, max: number): number | undefined {
  const value = Number(parameter(name) ?? NaN);
  return Number.isInteger(value) && value >= min && value <= max ? value : undefined;
}

export function seedOf(choice: Choice): number {
  return numberOf(choice, 'seed', 0, 1e9) ?? 1;
}

export function inFlight<Message>(
  messages: ReadonlyArray<GroupMessage<Message>>,
  atMs: number,
  nameOf: (message: Message) => string,
): Moment['messages'] {
  return messages
    .filter(({ arrivesAtMs, lostAtMs = Infinity }) => arrivesAtMs > atMs && lostAtMs > atMs)
    .map((message) => ({ name: nameOf(message.message), message }));
}
