import { computed, signal } from '@preact/signals';
import type { StagePlan } from '#contract/console/stage-plans.js';
import { path } from '../shell/address.js';
import { call } from '../shell/api.js';
import { shop } from '../shell/live.js';

export const plans = signal<readonly StagePlan[]>([]);

/** The stage in the address; without one, the running stage. */
export const chosen = computed(() => {
  const named = Number(path.value.split('/')[2]);
  const number = plans.value.some((plan) => plan.number === named) ? named : (shop.value?.stage ?? 1);
  return plans.value.find((plan) => plan.number === number);
});

/** Whether the address names no single stage: `/stages` or `/stages/all`. */
export const isComparison = computed(() => !/^\/stages\/\d/.test(path.value));

export function planOf(stage: number): StagePlan | undefined {
  return plans.value.find(({ number }) => number === stage);
}

export async function loadPlans(): Promise<void> {
  if (plans.value.length === 0) plans.value = await call<StagePlan[]>('GET', '/api/stages/plans');
}
