import { setTimeout as delay } from 'node:timers/promises';

import { errorCode } from '#client/error-code.js';
import { Failure } from '#client/failure.js';
import type { EvolveStepView } from '#contract/evolve.js';
import type { EvolveFailpoint } from '#protocols/evolve/phases.js';
import { begin, step, type StepEffect, type StepEvent, type StepState } from '#protocols/evolve/step.js';
import { Late } from './live-copy.js';
import type { StepPhases } from './step-phases.js';

const backOffMs = 1_000;

export interface StepParts {
  readonly phases: Pick<StepPhases, 'run' | 'release' | 'undo'>;
  /** Shows the state of each phase. */
  readonly view: EvolveStepView;
  readonly reach: (point: EvolveFailpoint) => Promise<void>;
  readonly isSwitched: () => boolean;
  /** Cancels a step that has not switched. */
  readonly signal: AbortSignal;
  /** The shop stops. Its next start ends the step. */
  readonly isStopped: () => boolean;
}

/** Executes the effects of the core, and gives it their outcome, until the step has ended. */
export async function runStep(parts: StepParts): Promise<StepState> {
  let { state, effects } = begin(parts.view.phases.map(({ name }) => name));
  while (effects.length > 0) {
    if (parts.isStopped()) return { ...state, status: 'stuck', error: 'The shop was stopped.' };
    let event: StepEvent = { kind: 'succeeded' };
    try {
      for (const effect of effects) await execute(effect, parts);
    } catch (error) {
      const text = parts.signal.aborted ? 'Cancelled.' : describeFailure(error, state);
      event = { kind: 'failed', error: text, isLate: error instanceof Late, isSwitched: parts.isSwitched() };
    }
    ({ state, effects } = step(state, event));
  }
  const last = parts.view.phases.find(({ name }) => name === state.phase);
  if (last !== undefined && state.status !== 'done') last.state = 'failed';
  return state;
}

async function execute(effect: StepEffect, parts: StepParts): Promise<void> {
  const { phases, view, signal } = parts;
  if (effect.kind === 'failpoint') return parts.reach(effect.point);
  if (effect.kind === 'back-off') return delay(backOffMs);
  if (effect.kind !== 'run') return phases[effect.kind]();
  if (signal.aborted && !parts.isSwitched()) throw new Failure('Cancelled.');
  const shown = view.phases.find(({ name }) => name === effect.phase);
  if (shown === undefined) throw new Error(`this step has no phase ${effect.phase}`);
  const beganAtMs = performance.now();
  shown.state = 'running';
  try {
    await phases.run(effect.phase, (detail) => (shown.detail = detail));
    shown.state = 'done';
  } finally {
    shown.durationMs += Math.round(performance.now() - beganAtMs);
  }
}

function describeFailure(error: unknown, { phase }: StepState): string {
  if (error instanceof Failure) return error.message;
  const isDisconnected = /^(ECONN|EPIPE|57P0)/.test(String(errorCode(error)));
  const cause = error instanceof Error ? error.message : String(error);
  return `The phase ${phase} has failed. ${isDisconnected ? `PostgreSQL was unavailable: ${cause}.` : cause}`;
}
