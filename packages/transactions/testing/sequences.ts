import type { ParticipantPhase } from '../participant/branch-message.js';

/** One message, or two that reach different instances at once. */
export type Step = readonly ParticipantPhase[];

export type BranchState = 'new' | 'prepared' | 'tried' | 'applied' | 'confirmed' | 'cancelled';

export interface Expected {
  readonly answers: readonly string[];
  readonly state: BranchState;
}

/**
 * The state transitions of a branch, as docs/how-it-works/participants.md specifies them. Maps a phase and the current state
 * to the next state, or to an error response. In a state that is not listed for a phase, the branch stays unchanged and
 * the response is `done`.
 */
const transitions: Partial<
  Record<ParticipantPhase, Partial<Record<BranchState, BranchState | { answer: string }>>>
> = {
  apply: { new: 'applied', cancelled: { answer: 'cancelled' } },
  try: { new: 'tried', cancelled: { answer: 'cancelled' } },
  prepare: { new: 'prepared', cancelled: { answer: 'cancelled' } },
  confirm: {
    new: { answer: 'unknown-transaction' },
    tried: 'confirmed',
    cancelled: { answer: 'contradiction' },
  },
  commit: {
    new: { answer: 'unknown-transaction' },
    prepared: 'applied',
    cancelled: { answer: 'contradiction' },
  },
  cancel: {
    new: 'cancelled',
    applied: 'cancelled',
    tried: 'cancelled',
    confirmed: { answer: 'contradiction' },
  },
  abort: { new: 'cancelled', prepared: 'cancelled', applied: { answer: 'contradiction' } },
  undo: { applied: 'cancelled', confirmed: 'cancelled' },
};

function after({ answers, state }: Expected, phase: ParticipantPhase): Expected {
  const next = transitions[phase]?.[state] ?? state;
  return typeof next === 'string'
    ? { answers: [...answers, 'done'], state: next }
    : { answers: [...answers, next.answer], state };
}

/** The right results of a sequence. Two messages at once may take effect in either order. */
export function expectedOf(sequence: readonly Step[]): Expected[] {
  let results: Expected[] = [{ answers: [], state: 'new' }];
  for (const step of sequence) {
    results = results.flatMap((before) => {
      const inOrder = step.reduce(after, before);
      const { answers, state } = step.toReversed().reduce(after, { ...before, answers: [] });
      return step.length === 1
        ? [inOrder]
        : [inOrder, { answers: [...before.answers, ...answers.toReversed()], state }];
    });
  }
  return results;
}

/** By protocol: its messages, and the pairs that arrive at once. 3PC does the work of a branch as 2PC does. */
const protocols: readonly { phases: ParticipantPhase[]; pairs: Step[] }[] = [
  {
    phases: ['apply', 'cancel'],
    pairs: [
      ['apply', 'apply'],
      ['apply', 'cancel'],
      ['cancel', 'cancel'],
    ],
  },
  {
    phases: ['try', 'confirm', 'cancel'],
    pairs: [
      ['try', 'try'],
      ['try', 'cancel'],
      ['confirm', 'confirm'],
      ['confirm', 'cancel'],
      ['cancel', 'cancel'],
    ],
  },
  { phases: ['prepare', 'commit', 'abort'], pairs: [['prepare', 'prepare']] },
];

const repairs: Step[][] = [
  [['apply'], ['undo']],
  [['try'], ['confirm'], ['undo']],
];

/** All sequences of up to three messages, shortest first. */
export const sequences: readonly Step[][] = protocols
  .flatMap(({ phases, pairs }) => {
    const ones = phases.map((phase): Step[] => [[phase]]);
    const followed = (starts: Step[][], ends: Step[][]): Step[][] =>
      starts.flatMap((start) => ends.map((end) => [...start, ...end]));
    const twos = followed(ones, ones);
    const atOnce = pairs.map((pair) => [pair]);
    return [...ones, ...twos, ...atOnce, ...followed(twos, ones), ...followed(ones, atOnce)];
  })
  .concat(repairs)
  .sort((one, other) => one.flat().length - other.flat().length);
