import { computed, signal } from '@preact/signals';
import { useEffect } from 'preact/hooks';
import type { BalancingUpdate } from '#contract/console/balancing.js';
import type { ExperimentFile } from '#contract/console/experiment-runs.js';
import { frontDoorStrategies, type FrontDoorStrategy } from '#protocols/balancing/strategy.js';
import type { Change } from '../../balancing/controls.js';
import { parameter } from '../shell/address.js';
import { call, type ApiError } from '../shell/api.js';
import { readStream, retryMs } from '../shell/live.js';
import { isOperator } from '../shell/session.js';
import { countHandled, joinUpdate } from '#contract/console/balancing-comparison.js';
import { isExported } from '../shell/exported.js';

export interface ViewProps {
  readonly view: BalancingUpdate;
}

export const liveView = signal<BalancingUpdate | undefined>(undefined);
export const problem = signal<ApiError | undefined>(undefined);
export const savedFile = signal<string | undefined>(undefined);
export const pendingCalls = signal(0);
/** The strategies that "Try all six" has left. The first is being measured. */
export const tour = signal<readonly FrontDoorStrategy[]>([]);
/** A recording shows the controls as its operator saw them, but they are inert. */
export const isLocked = computed(() => !isExported && !isOperator.value);

/** The instances of the chosen service. By default, that is the inventory, unless the load goes elsewhere. */
export const shownInstances = computed(() => {
  const { instances = [], samples = [] } = liveView.value ?? {};
  const instancesOf = (name?: string) => instances.filter(({ service }) => service === name);
  const groups = ['inventory', ...instances.map(({ service }) => service)].map(instancesOf);
  const counts = groups.map((group) => countHandled(samples.slice(-10), group));
  const busy = groups.filter((_, index) => (counts[index] ?? 0) >= Math.max(...counts) / 4);
  return [instancesOf(parameter('service')), ...busy].find((group) => group.length > 0) ?? [];
});

async function send<Result>(method: string, path: string, body?: Change): Promise<Result | undefined> {
  problem.value = savedFile.value = undefined;
  pendingCalls.value += 1;
  try {
    return await call<Result>(method, `/api/balancing${path}`, body);
  } catch (error) {
    problem.value = error as ApiError;
    tour.value = [];
    return undefined;
  } finally {
    pendingCalls.value -= 1;
  }
}

export const change = (body: Change): void => void send('POST', '', body);

export function stop(): void {
  tour.value = [];
  void send('DELETE', '');
}

export async function save(): Promise<void> {
  const file = await send<ExperimentFile>('GET', '/experiment');
  if (file === undefined) return;
  const link = document.createElement('a');
  link.href = `data:application/yaml,${encodeURIComponent(file.text)}`;
  link.download = savedFile.value = `${file.name}.yaml`;
  link.click();
}

export function tryStrategies(strategies: readonly FrontDoorStrategy[] = frontDoorStrategies): void {
  tour.value = strategies;
  if (strategies[0] !== undefined) change({ balancing: { frontDoor: strategies[0] } });
}

export function accept(update: BalancingUpdate): void {
  // Another page, or the time limit, may have stopped the comparison.
  if (liveView.value?.control === 'changed' && update.control !== 'changed') tour.value = [];
  liveView.value = joinUpdate(liveView.value, update);
  const latest = update.periods.at(-1);
  const [current, ...rest] = tour.value;
  const isMeasured = update.hasTraffic && latest?.isShort === false && latest.conditions.strategy === current;
  if (current !== undefined && isMeasured && pendingCalls.value === 0) tryStrategies(rest);
}

/** Follows the screen's stream, also in a hidden page. The console restores the shop when the stream has closed. */
export function useUpdates(): void {
  useEffect(() => {
    if (isExported) return undefined;
    let stream: AbortController;
    let hasLeft = false;
    const follow = async (): Promise<void> => {
      if (hasLeft) return;
      stream = new AbortController();
      await readStream('/api/balancing/live', stream, accept).catch(() => undefined);
      setTimeout(() => void follow(), retryMs);
    };
    // A browser may keep the connections of a page that waits in its back-forward cache.
    const close = (): void => stream.abort();
    addEventListener('pagehide', close);
    void follow();
    return () => {
      hasLeft = true;
      close();
      removeEventListener('pagehide', close);
      tour.value = [];
      liveView.value = problem.value = undefined;
    };
  }, [isOperator.value]);
}
