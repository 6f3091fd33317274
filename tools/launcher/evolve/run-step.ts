import { setTimeout as delay } from 'node:timers/promises';

import { errorCode } from '#client/error-code.js';
import { Failure } from '#client/failure.js';
import { waitingPrefix, type EvolveStepView } from '#contract/evolve.js';
import { isBlocked } from '#database/evolve/open-transactions.js';
import { evolvePhases, type EvolveFailpoint, type EvolvePhase } from '#protocols/evolve/phases.js';
import { begin, step, type StepEffect, type StepEvent, type StepState } from '#protocols/evolve/step.js';
import type { DatabaseWatch } from './database-watch.js';
import type { ShopDatabases } from './shop-databases.js';
import { Late, type Report } from './waits.js';

const backOffMs = 1_000;

/** The work of one method for each of its phases. packages/protocols/evolve decides their order. */
export type StepMethod = Partial<Record<EvolvePhase, (report: Report) => Promise<void>>> & {
  /** Ends a pause without a switch. */
  release?(): Promise<void>;
  undo(): Promise<void>;
};

export interface StepParts {
  readonly method: StepMethod;
  /** Those that the method uses. */
  readonly databases: ShopDatabases;
  readonly watch: DatabaseWatch;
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
  shown.state = 'running';
  try {
    const interrupt = obeysCancel ? AbortSignal.any([watch.silence, signal]) : watch.silence;
    await databases.during(interrupt, () => work.call(method, (detail) => (shown.detail = detail)));
    shown.state = 'done';
    if (shown.detail.startsWith(waitingPrefix)) shown.detail = '';
  } finally {
    shown.durationMs += Math.round(performance.now() - beganAtMs);
  }
}

function describeFailure(error: unknown, { phase }: StepState, watch: DatabaseWatch): string {
  const open = watch.blockers.length > 0 ? watch.blockers : watch.longTransactions;
  const list = open.map((one) => `\n  ${one}`).join('');
  if (isBlocked(error))
    return `The phase ${phase} has waited too long for ${list === '' ? 'a lock.' : `a transaction:${list}`}`;
  if (error instanceof Failure)
    return `${error.message}${list === '' ? '' : ` These transactions were open:${list}`}`;
  const isDisconnected = /^(ECONN|EPIPE|57P0)/.test(String(errorCode(error)));
  const cause = error instanceof Error ? error.message : String(error);
  return `The phase ${phase} has failed. ${isDisconnected ? `PostgreSQL was unavailable: ${cause}.` : cause}`;
}
