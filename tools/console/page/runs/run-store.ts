import { computed, effect, signal } from '@preact/signals';
import type { RunKind } from '#contract/console/run-kinds.js';
import type { NewRun, RunState, RunSummary } from '#contract/console/runs.js';
import { call } from '../shell/api.js';
import { activeRun, run as liveRun, shop } from '../shell/live.js';
import { isExported } from '../shell/exported.js';

/** Undefined until the console has described them. */
export const kinds = signal<readonly RunKind[] | undefined>(undefined);
export const kindsProblem = signal<string | undefined>(undefined);
/** The newest first. */
export const summaries = signal<readonly RunSummary[]>([]);
const loaded = signal<Readonly<Record<string, RunState>>>({});

// The needs of labs depend on the stage.
const stage = computed(() => shop.value?.stage);
effect(() => {
  if (shop.value === undefined && !isExported) return;
  void stage.value;
  call<readonly RunKind[]>('GET', '/api/runs/kinds').then(
    (read) => {
      kinds.value = read;
      kindsProblem.value = undefined;
    },
    (error: unknown) => (kindsProblem.value = codeOf(error)),
  );
});

// A run that has begun or ended changes the list.
const changed = computed(() => `${liveRun.value?.id} ${activeRun.value === undefined}`);
effect(() => {
  void changed.value;
  void call<readonly RunSummary[]>('GET', '/api/runs')
    .then((read) => (summaries.value = read))
    .catch(() => undefined);
});

/** A run with its events. Undefined until they are loaded. */
export function runOf(id: string | undefined): RunState | undefined {
  if (id === undefined) return undefined;
  if (liveRun.value?.id === id) return liveRun.value;
  const known = loaded.value[id];
  if (known === undefined) void load(id);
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

async function load(id: string): Promise<void> {
  if (requested.has(id)) return;
  requested.add(id);
  const run = await call<RunState>('GET', `/api/runs/${id}`).catch(() => undefined);
  if (run !== undefined) loaded.value = { ...loaded.value, [id]: run };
}

export async function startRun(run: NewRun): Promise<void> {
  await call<RunState>('POST', '/api/runs', run);
}

export async function stopRun(id: string): Promise<void> {
  await call<RunState>('DELETE', `/api/runs/${id}`);
}

function codeOf(error: unknown): string {
  return error instanceof Error && 'code' in error ? String(error.code) : 'internal';
}
