import { setTimeout as delay } from 'node:timers/promises';

import { errorCode } from '#client/error-code.js';
import { Failure } from '#client/failure.js';
import type { EvolveStepView } from '#contract/evolve.js';
import { isBlocked } from '#database/evolve/open-transactions.js';
import { hasSqlState, sqlState } from '#database/postgres/sql-state.js';
import { evolvePhases, type EvolveFailpoint, type EvolvePhase } from '#protocols/evolve/phases.js';
import { begin, step, type StepEffect, type StepEvent, type StepState } from '#protocols/evolve/step.js';
import type { DatabaseWatch } from './database-watch.js';
import type { ShopDatabases } from './shop-databases.js';
import { Late, type Report } from './waits.js';

const backOffMs = 1_000;

/**
 * The implementation of a method such as `live`, with one function for each phase. The state machine in
 * packages/protocols/evolve/step.ts decides the order in which the functions are called.
 */
export type StepMethod = Partial<Record<EvolvePhase, (report: Report) => Promise<void>>> & {
  /** Abandons a pause, so that the old processes serve requests again. */
  release?(): Promise<void>;
  undo(): Promise<void>;
};

export interface StepParts {
  readonly method: StepMethod;
  /** The instance through which `method` connects. Interrupting a phase closes the connections of this instance. */
  readonly databases: ShopDatabases;
  readonly watch: DatabaseWatch;
  /** The progress that the user sees. `runStep` updates the state of each phase in it. */
  readonly view: EvolveStepView;
  readonly reach: (point: EvolveFailpoint) => Promise<void>;
  readonly isSwitched: () => boolean;
  /** Aborts when the user cancels the run. It is ignored once the step has reached its switch. */
  readonly signal: AbortSignal;
  /** True if the shop is shutting down. The step is then abandoned, and the next start completes or undoes it. */
  readonly isStopped: () => boolean;
}

/**
 * Runs one step to its end. It executes the effects that the step's state machine returns, and reports their success or
 * failure to the state machine as the next event.
 */
export async function runStep(parts: StepParts): Promise<StepState> {
  let { state, effects } = begin(parts.view.phases.map(({ name }) => name));
  while (effects.length > 0) {
    if (parts.isStopped()) return { ...state, status: 'stuck', error: 'The shop was stopped.' };
    let event: StepEvent = { kind: 'succeeded' };
    try {
      for (const effect of effects) await execute(effect, parts);
    } catch (error) {
      const isSwitched = parts.isSwitched();
      const isCancelled = parts.signal.aborted && state.status === 'running' && !isSwitched;
      const isLate = !isCancelled && (error instanceof Late || isBlocked(error));
      const text = isCancelled ? 'Cancelled.' : describeFailure(error, state, parts.watch);
      event = { kind: 'failed', error: text, isLate, isSwitched };
    }
    ({ state, effects } = step(state, event));
  }
  const last = parts.view.phases.find(({ name }) => name === state.phase);
  if (last !== undefined && state.status !== 'done') last.state = 'failed';
  return state;
}

async function execute(effect: StepEffect, parts: StepParts): Promise<void> {
  const { method, databases, watch, view, signal } = parts;
  if (effect.kind === 'failpoint') return parts.reach(effect.point);
  if (effect.kind === 'back-off') return delay(backOffMs);
  if (effect.kind !== 'run') return databases.during(watch.silence, async () => method[effect.kind]?.());
  const { phase } = effect;
  if (!parts.isSwitched()) signal.throwIfAborted();
  const shown = view.phases.find(({ name }) => name === phase);
  const work = method[phase];
  if (shown === undefined || work === undefined) throw new Error(`this step has no phase ${phase}`);
  const obeysCancel = evolvePhases.indexOf(phase) < evolvePhases.indexOf('switch');
  const beganAtMs = performance.now();
  const report: Report = (detail, isHeldUp) => void Object.assign(shown, { detail, isHeldUp });
  shown.state = 'running';
  try {
    const interrupt = obeysCancel ? AbortSignal.any([watch.silence, signal]) : watch.silence;
    await databases.during(interrupt, () => work.call(method, report));
    shown.state = 'done';
    if (shown.isHeldUp === true) report('');
  } finally {
    shown.durationMs += Math.round(performance.now() - beganAtMs);
  }
}

function describeFailure(error: unknown, { phase }: StepState, watch: DatabaseWatch): string {
  const open = watch.blockers.length > 0 ? watch.blockers : watch.longTransactions;
  const list = open.map((one) => `\n  ${one}`).join('');
  if (hasSqlState(error, sqlState.deadlockDetected))
    return `The phase ${phase} has ended in a deadlock. The log of PostgreSQL names the statements.`;
  if (isBlocked(error))
    return `The phase ${phase} has waited too long for ${list === '' ? 'a lock.' : `a transaction:${list}`}`;
  if (error instanceof Failure)
    return `${error.message}${list === '' ? '' : ` These transactions were open:${list}`}`;
  const isDisconnected = /^(ECONN|EPIPE|57P0)/.test(String(errorCode(error)));
  const cause = error instanceof Error ? error.message : String(error);
  return `The phase ${phase} has failed. ${isDisconnected ? `PostgreSQL was unavailable: ${cause}.` : cause}`;
}
