import type { EvolvePhaseView, EvolveRun, EvolveStepView } from '#contract/evolve.js';

/** One moment of the way to a stage, from the running shop or from the recording. */
export interface Scene {
  readonly state: 'ready' | 'running' | 'done' | 'failed';
  /** The stage that serves the requests. */
  readonly stage: number;
  /** The step in progress, or the last one. Absent before the start. */
  readonly step?: EvolveStepView | undefined;
}

/** The part of a run that leads to the stage `to`. Undefined if the run has no such step. */
export function liveScene(run: EvolveRun, to: number): Scene | undefined {
  const steps = run.steps.filter((step) => step.to <= to);
  if (steps.at(-1)?.to !== to || run.state === 'planned') return undefined;
  const open = steps.find(({ phases }) => phases.some(({ state }) => state !== 'done'));
  const stage = Math.min(run.stage, to);
  // The invariants are checked after the last step.
  const state = open === undefined && to < run.to ? 'done' : run.state;
  return { state, stage, step: open ?? steps.at(-1) };
}

export function durationOf({ phases }: EvolveStepView): number {
  return phases.reduce((sum, { durationMs }) => sum + durationMs, 0);
}

/** The started processes or copied tables of a phase, in any language: `3 of 12 processes` → `3 / 12`. */
export function countOf({ detail }: Pick<EvolvePhaseView, 'detail'>): string {
  return /^(\d+) of (\d+)/.exec(detail)?.slice(1).join(' / ') ?? '';
}

/** A finished step as it looked `atMs` after its start. */
export function recordedScene(step: EvolveStepView, atMs: number): Scene {
  let endMs = 0;
  const phases = step.phases.map((phase) => {
    const hasBegun = atMs >= endMs;
    endMs += phase.durationMs;
    const state = atMs >= endMs ? 'done' : hasBegun ? 'running' : 'waiting';
    // The recording has only the last detail of a phase.
    return { ...phase, state, detail: state === 'done' ? phase.detail : '' } as const;
  });
  const hasSwitched = phases.some(({ name, state }) => name === 'switch' && state === 'done');
  return {
    state: atMs >= endMs ? 'done' : 'running',
    stage: hasSwitched ? step.to : step.from,
    step: { ...step, phases },
  };
}
