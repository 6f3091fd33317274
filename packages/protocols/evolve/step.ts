/**
 * One step from a stage to the next, after `SwitchWrites` of Vitess's MoveTables. It has one point of no return: the
 * record of the switch. Before it, a failure undoes the step. After it, each phase is repeated until it succeeds.
 */
import { assertNever } from '../assert.js';
import type { EvolveFailpoint, EvolvePhase } from './phases.js';

/** Pauses that may be given up because they would be too long. */
export const maxLateAttempts = 10;
/** Attempts of work that must succeed. They outlast the restart of a database server. */
export const maxRepairAttempts = 60;

/** An attempt that has timed out counts as this many, so that a blocked repair also ends after about a minute. */
const attemptsPerTimeout = 10;

/**
 * For each phase of a live move to the next stage, the phase to continue with after a timeout. Phases that create
 * something cannot be repeated, so the move is undone. `fence` goes back to `pause`, because its table locks are released
 * when the pause ends. `switch` is undone, because it may already have made some source databases read-only.
 */
const afterTimeout: Readonly<Record<EvolvePhase, EvolvePhase | 'undo'>> = {
  prepare: 'undo',
  stop: 'undo',
  start: 'undo',
  copy: 'undo',
  compare: 'compare',
  pause: 'pause',
  fence: 'pause',
  switch: 'undo',
  // After the switch, every failure repeats its phase.
  open: 'open',
  'clean-up': 'clean-up',
};

export interface StepState {
  readonly phases: readonly EvolvePhase[];
  readonly phase: EvolvePhase;
  /** `stuck`: the step can neither be undone nor completed now. The next start of the shop does it. */
  readonly status: 'running' | 'undoing' | 'done' | 'undone' | 'stuck';
  readonly lateAttempts: number;
  readonly repairAttempts: number;
  /** Why the step is undone or stuck. */
  readonly error?: string;
}

/** The outcome of the latest effects. `isSwitched` is read from the record, since a phase can fail after writing it. */
export type StepEvent =
  | { readonly kind: 'succeeded' }
  | {
      readonly kind: 'failed';
      readonly error: string;
      readonly isLate: boolean;
      readonly isSwitched: boolean;
    };

export type StepEffect =
  | { readonly kind: 'failpoint'; readonly point: EvolveFailpoint }
  | { readonly kind: 'run'; readonly phase: EvolvePhase }
  /** Ends a pause: the old side serves again. */
  | { readonly kind: 'release' }
  | { readonly kind: 'back-off' }
  | { readonly kind: 'undo' };

export interface Transition {
  readonly state: StepState;
  /** In order, up to the first failure. Empty when the step has ended. */
  readonly effects: readonly StepEffect[];
}

export function begin(phases: readonly EvolvePhase[]): Transition {
  return enter(
    { phases, phase: 'prepare', status: 'running', lateAttempts: 0, repairAttempts: 0 },
    'prepare',
  );
}

export function step(state: StepState, event: StepEvent): Transition {
  switch (event.kind) {
    case 'succeeded':
      return afterSuccess(state);
    case 'failed':
      return afterFailure(state, event);
    default:
      return assertNever(event);
  }
}

/** Decides how a start of the shop ends an interrupted step. */
export function recovery({ isSwitched }: { readonly isSwitched: boolean }): 'complete' | 'undo' {
  return isSwitched ? 'complete' : 'undo';
}

function afterSuccess(state: StepState): Transition {
  if (state.status === 'undoing') return { state: { ...state, status: 'undone' }, effects: [] };
  const next = state.phases[state.phases.indexOf(state.phase) + 1];
  return next === undefined ? { state: { ...state, status: 'done' }, effects: [] } : enter(state, next);
}

function afterFailure(state: StepState, failure: Extract<StepEvent, { kind: 'failed' }>): Transition {
  const { error } = failure;
  if (state.status === 'undoing' || recovery(failure) === 'complete') {
    const repairAttempts = state.repairAttempts + (failure.isLate ? attemptsPerTimeout : 1);
    if (repairAttempts >= maxRepairAttempts)
      return { state: { ...state, status: 'stuck', error: explainStuck(state, error) }, effects: [] };
    const again = state.status === 'undoing' ? [{ kind: 'undo' } as const] : effectsOf(state.phase);
    return { state: { ...state, repairAttempts }, effects: [{ kind: 'back-off' }, ...again] };
  }
  const lateAttempts = state.lateAttempts + 1;
  // A closed shop should open again instead of waiting for further attempts.
  const phase = failure.isLate && state.phases.includes('pause') ? afterTimeout[state.phase] : 'undo';
  if (phase === 'undo' || lateAttempts >= maxLateAttempts)
    return { state: { ...state, status: 'undoing', error }, effects: [{ kind: 'undo' }] };
  return {
    state: { ...state, phase, lateAttempts },
    effects: [{ kind: 'release' }, { kind: 'back-off' }, ...effectsOf(phase)],
  };
}

function explainStuck({ status, error: cause }: StepState, error: string): string {
  return status === 'undoing' ? `${cause} The step could not be undone: ${error}` : error;
}

function enter(state: StepState, phase: EvolvePhase): Transition {
  return { state: { ...state, phase }, effects: effectsOf(phase) };
}

function effectsOf(phase: EvolvePhase): StepEffect[] {
  return [
    { kind: 'failpoint', point: `evolve.${phase}.before` },
    { kind: 'run', phase },
    { kind: 'failpoint', point: `evolve.${phase}.after` },
  ];
}
