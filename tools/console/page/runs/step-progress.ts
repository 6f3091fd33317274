import type { RunEvent } from '#contract/console/runs.js';

export interface StepProgress {
  readonly code: string;
  readonly state: 'ahead' | 'current' | 'done';
  /** The latest event of the step. */
  readonly event: RunEvent | undefined;
}

/**
 * The steps of a run in their usual order. A lab repeats them in each act: a step that begins again resets the
 * steps after it.
 */
export function followSteps(codes: readonly string[], events: readonly RunEvent[]): StepProgress[] {
  const begun = new Map<string, RunEvent>();
  let current: string | undefined;
  for (const event of events) {
    if (event.kind === 'result' || event.kind === 'verdict') current = undefined;
    if (event.kind !== 'step' || !codes.includes(event.code)) continue;
    if (event.code !== current && begun.has(event.code))
      for (const later of codes.slice(codes.indexOf(event.code) + 1)) begun.delete(later);
    begun.set(event.code, event);
    current = event.code;
  }
  return codes.map((code) => {
    const event = begun.get(code);
    return { code, event, state: event === undefined ? 'ahead' : code === current ? 'current' : 'done' };
  });
}
