import { computed, signal } from '@preact/signals';
import type { ToldAvailability } from '#contract/console/availability.js';
import type {
  ActiveFault,
  Frame,
  LiveEvent,
  Sales,
  ShopDescription,
  StageSwitch,
} from '#contract/console/live.js';
import { readEvents } from '#contract/console/read-events.js';
import type { RunState, RunSummary } from '#contract/console/runs.js';
import type { EvolveRun } from '#contract/evolve.js';
import { openVisitorSession, session } from './session.js';

/** False while the console does not respond. The page then shows the last state, and says so. */
export const isConnected = signal(false);
export const shop = signal<ShopDescription | undefined>(undefined);
export const frame = signal<Frame | undefined>(undefined);
export const faults = signal<readonly ActiveFault[]>([]);
export const run = signal<RunState | undefined>(undefined);
export const stageSwitch = signal<StageSwitch | undefined>(undefined);
export const sales = signal<Sales | undefined>(undefined);
export const evolveRun = signal<EvolveRun | undefined>(undefined);
/** The stage to which the shop will grow after `evolveRun`. */
export const queuedStage = signal<number | undefined>(undefined);

/** False while the console or the shop does not respond. */
export const canOrder = computed(() => isConnected.value && shop.value?.stage !== undefined);

/** Undefined while the latest frame may be old, and while a change of the stage stops processes on purpose. */
export const availability = computed((): ToldAvailability | undefined => {
  const isSwitching = ['stopping', 'starting'].includes(stageSwitch.value?.state ?? '');
  const isChanging = isSwitching || evolveRun.value?.state === 'running';
  return canOrder.value && !isChanging ? frame.value?.availability : undefined;
});

/** The lab, load test or experiment in progress. */
export const activeRun = computed(() =>
  run.value !== undefined && isActive(run.value) ? run.value : undefined,
);

/** True while the Load screen's test has traffic. Only a page that has shown that screen knows it. */
export const hasLoadTest = signal(false);

export function isActive({ state }: Pick<RunSummary, 'state'>): boolean {
  return state === 'running' || state === 'stopping';
}

export const retryMs = 1_000;
/** The console sends something every 10 s. Without it, the network is interrupted. */
const maxSilenceMs = 15_000;

/** Keeps an event stream open while the page is visible. */
export async function followShop(): Promise<never> {
  let stream = new AbortController();
  document.addEventListener('visibilitychange', () => stream.abort());
  for (;;) {
    if (document.hidden) await nextVisibility();
    stream = new AbortController();
    // The console has restarted, or the page is hidden.
    await readStream('/api/live', stream, accept).catch(() => undefined);
    if (document.hidden) continue;
    isConnected.value = false;
    await new Promise((resolve) => setTimeout(resolve, retryMs));
  }
}

export function nextVisibility(): Promise<unknown> {
  return new Promise((resolve) => document.addEventListener('visibilitychange', resolve, { once: true }));
}

/** Passes on the server-sent events of `path`, until the stream ends or is silent. */
export async function readStream(
  path: string,
  stream: AbortController,
  onEvent: (event: never) => void,
): Promise<void> {
  if (session.value === undefined) await openVisitorSession();
  const headers = { authorization: `Bearer ${session.value?.token}` };
  let silence = setTimeout(() => stream.abort(), maxSilenceMs);
  const response = await fetch(path, { headers, signal: stream.signal });
  if (response.status === 401) return openVisitorSession();
  if (!response.ok || response.body === null) return;
  isConnected.value = true;
  await readEvents(response.body, onEvent, () => {
    clearTimeout(silence);
    silence = setTimeout(() => stream.abort(), maxSilenceMs);
  });
}

function accept(event: LiveEvent): void {
  switch (event.kind) {
    case 'shop':
      shop.value = event.shop;
      break;
    case 'frame':
      frame.value = event.frame;
      break;
    case 'faults':
      faults.value = event.faults;
      break;
    case 'run':
      run.value = joinRun(run.value, event.run);
      break;
    case 'sales':
      sales.value = event.sales;
      break;
    case 'evolve':
      evolveRun.value = event.run as EvolveRun | undefined;
      queuedStage.value = event.queuedStage;
      break;
    case 'stage-switch':
      acceptSwitch(event.change);
      break;
  }
}

/** Ends the notice of a failed change of the stage. */
export function closeSwitch(): void {
  stageSwitch.value = undefined;
}

/** A page that was hidden at the end of a change learns that none is in progress. A failure stays until it is closed. */
function acceptSwitch(change: StageSwitch | undefined): void {
  if (change !== undefined || stageSwitch.value?.state !== 'failed') stageSwitch.value = change;
}

/** After the first event of a run, the console sends new events only. */
function joinRun(known: RunState | undefined, next: RunState | undefined): RunState | undefined {
  if (next === undefined || next.firstEvent === 0 || known?.id !== next.id) return next;
  return { ...next, firstEvent: 0, events: [...known.events.slice(0, next.firstEvent), ...next.events] };
}
