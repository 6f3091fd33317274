import { computed, effect, signal } from '@preact/signals';
import type { RunKind } from '#contract/console/run-kinds.js';
import type { NewRun, RunState, RunSummary } from '#contract/console/runs.js';
import { call } from '../shell/api.js';
import { activeRun, run as liveRun, shop } from '../shell/live.js';
import { isExported } from '../shell/exported.js';
import { keepLoading } from '../shell/loading.js';

/** Undefined until the console has described them. */
export const kinds = signal<readonly RunKind[] | undefined>(undefined);
export const kindsProblem = signal<string | undefined>(undefined);
/** The newest first. */
export const summaries = signal<readonly RunSummary[]>([]);
const loaded = signal<Readonly<Record<string, RunState>>>({});

// The needs of labs depend on the stage.
const stage = computed(() => shop.value?.stage);
effect(() => {
  if (shop.value === undefined && !isExported) return undefined;
  void stage.value;
  return keepLoading(
    async () => (kinds.value = await call<readonly RunKind[]>('GET', '/api/runs/kinds')),
    (code) => (kindsProblem.value = code),
  );
});

// A run that has begun or ended changes the list.
const changed = computed(() => `${liveRun.value?.id} ${activeRun.value === undefined}`);
effect(() => {
  void changed.value;
  return keepLoading(async () => (summaries.value = await call<readonly RunSummary[]>('GET', '/api/runs')));
});

/** A run with its events. Undefined until they are loaded. */
export function runOf(id: string | undefined): RunState | undefined {
  if (id === undefined) return undefined;
  if (liveRun.value?.id === id) return liveRun.value;
  const known = loaded.value[id];
  if (known === undefined) load(id);
  return known;
}

/** The latest run of a kind. */
export function latestRunOf(kind: string): RunState | undefined {
  if (liveRun.value?.kind === kind) return liveRun.value;
  return runOf(summaries.value.find((run) => run.kind === kind)?.id);
}

export function latestParameters(kind: string): RunSummary['parameters'] {
  return [liveRun.value, ...summaries.value].find((run) => run?.kind === kind)?.parameters ?? {};
}

const requested = new Set<string>();

function load(id: string): void {
  if (requested.has(id)) return;
  requested.add(id);
  keepLoading(async () => {
    const run = await call<RunState>('GET', `/api/runs/${id}`);
    loaded.value = { ...loaded.value, [id]: run };
  });
}

export async function startRun(run: NewRun): Promise<void> {
  await call<RunState>('POST', '/api/runs', run);
}

export async function stopRun(id: string): Promise<void> {
  await call<RunState>('DELETE', `/api/runs/${id}`);
}
