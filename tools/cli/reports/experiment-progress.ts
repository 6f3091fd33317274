import type { Progress } from '#bootstrap/shared/progress.mjs';
import type { ExperimentEvent, TrialPhase } from '#contract/console/experiment.js';

export const phaseTexts: Readonly<Record<TrialPhase, string>> = {
  start: 'starting the shop',
  visitors: 'opening accounts',
  load: 'load',
  settle: 'checking the orders',
  stop: 'stopping the shop',
};

export function describePhase(phase: TrialPhase, detail: string): string {
  return detail === '' ? phaseTexts[phase] : `${phaseTexts[phase]}: ${detail}`;
}

export interface ExperimentProgress {
  readonly emit: (event: ExperimentEvent) => void;
  /** Ends the line of the last trial. */
  readonly end: (hasPassed: boolean) => Promise<void>;
}

/** Shows each phase as a line of its own. A spinner would overwrite the output of the user's command. */
export function showPhases({ line }: Progress): ExperimentProgress {
  const emit = (event: ExperimentEvent): void => {
    if (event.kind === 'notice') line(`! ${event.text}`);
    if (event.kind === 'phase') line(`… ${describePhase(event.phase, event.detail)}`);
  };
  return { emit, end: () => Promise.resolve() };
}

/** Shows each trial as a step, with its current phase. */
export function showProgress(progress: Progress): ExperimentProgress {
  let report: (text: string) => void = () => undefined;
  let finish: (hasPassed: boolean) => void = () => undefined;
  let step: Promise<unknown> = Promise.resolve();
  const emit = (event: ExperimentEvent): void => {
    if (event.kind === 'notice') progress.line(`! ${event.text}`);
    if (event.kind === 'phase') report(describePhase(event.phase, event.detail));
    if (event.kind !== 'trial') return;
    finish(true);
    const work = (tell: typeof report): Promise<boolean> => {
      report = tell;
      return new Promise((resolve) => (finish = resolve));
    };
    const title = `trial ${event.number} of ${event.of}: ${event.variant}, round ${event.round}`;
    step = progress.step(title, work, (hasPassed) => hasPassed);
  };
  const end = async (hasPassed: boolean): Promise<void> => {
    finish(hasPassed);
    await step;
  };
  return { emit, end };
}
