import type { ExperimentEvent } from '#contract/console/experiment.js';
import type { ExperimentRunEvent } from '#contract/console/experiment-runs.js';
import type { RunState, RunSummary } from '#contract/console/runs.js';

type EventOf<Kind> = Extract<ExperimentEvent, { readonly kind: Kind }>;

export function isRunOf(name: string, run: RunSummary | undefined): boolean {
  return run?.kind === 'experiment' && run.parameters['name'] === name;
}

export function eventsOf<Kind extends ExperimentEvent['kind']>(run: RunState, kind: Kind): EventOf<Kind>[] {
  const events = (run.events as readonly ExperimentRunEvent[]).map(({ event }) => event);
  return events.filter((event): event is EventOf<Kind> => event.kind === kind);
}
