import { commitProtocols } from '#protocols/commit/catalogue.js';
import type { CommitProtocol, Effect, Event, Step } from '#protocols/commit/messages.js';
import type { VotingState } from '#protocols/commit/vote-and-decide.js';
import type { SagaState } from '#protocols/commit/saga/saga.js';
import type { ThreePhaseCommitState } from '#protocols/commit/three-phase-commit/three-phase-commit.js';

/** Protocols with one known bug each, as thin wrappers around the correct ones. */

/** The correct ones, also while a broken one takes their place. */
const { saga, '2pc': twoPhase, '3pc': threePhase } = commitProtocols;

type Core = CommitProtocol<unknown>;
type Before = (event: Event, state: unknown) => Event;
type After = (step: Step<unknown>, event: Event) => Step<unknown>;

function changed(core: Core, after: After, before: Before = (event) => event): Core {
  return {
    ...core,
    step: (state, event) => {
      const given = before(event, state);
      return after(core.step(state, given), given);
    },
  };
}

function withEffects(core: Core, change: (effects: readonly Effect[]) => Effect[]): Core {
  return changed(core, ({ state, effects }) => ({ state, effects: change(effects) }));
}

const isRecord = (effect: Effect): boolean => effect.type === 'persist';

/** Sends the decision before it logs it. */
export const sentBeforeLogged = (core: Core): Core =>
  withEffects(core, (effects) => [
    ...effects.filter((effect) => !isRecord(effect) && effect.type !== 'forget'),
    ...effects.filter((effect) => isRecord(effect)),
    ...effects.filter((effect) => effect.type === 'forget'),
  ]);

/** Does not force log records. */
export const nothingForced = (core: Core): Core =>
  withEffects(core, (effects) =>
    effects.map((effect) => (effect.type === 'persist' ? { ...effect, forced: false } : effect)),
  );

/** Sends the decision only once, so that a lost message stays lost. */
export const neverRepeated = (core: Core): Core =>
  withEffects(core, (effects) => effects.filter(({ type }) => type !== 'schedule'));

/** C1 … Cj instead of Cj … C1. */
export const forwardCompensation = changed(saga, (step) => {
  const state = step.state as SagaState;
  const { progress } = state;
  if (progress.at !== 'cancelling') return step;
  const remaining = [...progress.remaining].sort((one, other) => one - other);
  const [branch = 0] = remaining;
  return {
    state: { ...state, progress: { ...progress, remaining } },
    effects: step.effects.map((effect) => (effect.type === 'send' ? { ...effect, branch } : effect)),
  };
});

/** Treats the abort record as the end, so that a crash interrupts the compensation for good. */
export const compensationLost: Core = {
  ...saga,
  step: (state, event) => {
    const abort = event.type === 'recover' ? event.records.find(({ kind }) => kind === 'abort') : undefined;
    if (abort?.kind !== 'abort') return saga.step(state, event);
    return {
      state,
      effects: [
        { type: 'persist', record: { kind: 'end' }, forced: false },
        { type: 'reply', outcome: { outcome: 'aborted', code: abort.code } },
        { type: 'forget' },
      ],
    };
  },
};

/** Counts a missing vote as a yes. */
export const silenceIsConsent = (core: Core, vote: 'prepare' | 'try' | 'can-commit'): Core => ({
  ...core,
  step: (state, event) => {
    const { phase, answered } = state as VotingState | ThreePhaseCommitState;
    if (event.type !== 'timer' || event.timer !== 'timeout' || phase !== 'voting')
      return core.step(state, event);
    const silent = answered.flatMap((hasVoted, branch) => (hasVoted ? [] : [branch]));
    return silent.reduce<Step<unknown>>(
      (step, branch) => {
        const next = core.step(step.state, { type: 'done', branch, phase: vote });
        return { state: next.state, effects: [...step.effects, ...next.effects] };
      },
      { state, effects: [] },
    );
  },
});

/** Aborts every transaction after a crash, independent of the log. */
export const alwaysPresumedAbort = changed(
  twoPhase,
  (step) => step,
  (event) => (event.type === 'recover' ? { ...event, records: [{ kind: 'abort', code: 'crashed' }] } : event),
);

/** Treats an unknown transaction at one branch as an abort of all branches. */
export const unknownIsAborted: Core = {
  ...twoPhase,
  step: (state, event) => {
    if (event.type !== 'refused' || event.phase !== 'commit') return twoPhase.step(state, event);
    return {
      state,
      effects: [
        { type: 'persist', record: { kind: 'end' }, forced: false },
        { type: 'reply', outcome: { outcome: 'aborted', code: event.code } },
        { type: 'forget' },
      ],
    };
  },
};

/** The abort of a missing vote is not forced, though recovery votes again. */
export const lazyAbort = (core: Core): Core =>
  withEffects(core, (effects) =>
    effects.map((effect) =>
      effect.type === 'persist' && effect.record.kind === 'abort' ? { ...effect, forced: false } : effect,
    ),
  );

/** Does not report a diverged transaction. */
export const divergenceUnsaid = withEffects(threePhase, (effects) =>
  effects.filter((effect) => effect.type !== 'persist' || effect.record.kind !== 'diverged'),
);
