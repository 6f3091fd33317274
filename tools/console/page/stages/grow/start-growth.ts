import { computed, effect, signal } from '@preact/signals';
import type { GrowthReply } from '#console/stages/growth.js';
import type { EvolveRun } from '#contract/evolve.js';
import { tabSignal } from '../../present/tab-signal.js';
import { ApiError, call } from '../../shell/api.js';
import { evolveRun, queuedStage } from '../../shell/live.js';
import { describeProblem } from '../../shell/problem-texts.js';

interface Request {
  readonly to: number;
  /** Absent while the launcher checks the shop. */
  readonly refusal?: string;
}

/** The latest request of this page, unless a run has come of it. */
export const request = signal<Request | undefined>(undefined);

/** The runs that this page has seen, the latest first, so that a speaker can go back. One for each target. */
export const seenRuns = computed(() => (evolveRun.value === undefined ? [] : keptRuns.value));
const keptRuns = tabSignal<readonly EvolveRun[]>('tristate-growth', []);
effect(() => {
  const run = evolveRun.value;
  if (run !== undefined) keptRuns.value = [run, ...keptRuns.peek().filter(({ to }) => to < run.to)];
});

export async function startGrowth(to: number): Promise<void> {
  request.value = { to };
  try {
    const reply = await call<GrowthReply>('POST', '/api/stages/evolve', { stage: to });
    if ('queuedStage' in reply) queuedStage.value = reply.queuedStage;
    else if (!('refused' in reply)) evolveRun.value = reply;
    request.value = 'refused' in reply ? { to, refusal: reply.refused } : undefined;
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    request.value = { to, refusal: describeProblem(error.code) };
  }
}

/** The run shows whether it worked. */
export function cancelGrowth(): void {
  void call('DELETE', '/api/stages/evolve').catch(() => undefined);
}
