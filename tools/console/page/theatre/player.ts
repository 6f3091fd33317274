import { computed } from '@preact/signals';
import { parameter, setParameters } from '../shell/address.js';

/** The selected step, from 1, so that a link shows it. Without one, the whole order is shown. */
export const step = computed(() => {
  const number = Number(parameter('step'));
  return Number.isInteger(number) && number > 0 ? number : undefined;
});

export function select(next: number | undefined): void {
  setParameters({ step: next?.toString() });
}

/** Moves by one step. Before the first step, and after the last one, the whole order is shown. */
export function move(by: 1 | -1, count: number): void {
  const from = step.value === undefined ? (by > 0 ? 0 : count + 1) : Math.min(step.value, count);
  const next = from + by;
  select(next >= 1 && next <= count ? next : undefined);
}
