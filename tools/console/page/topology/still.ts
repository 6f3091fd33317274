import { signal } from '@preact/signals';

const preference = matchMedia('(prefers-reduced-motion: reduce)');

/** Whether numbers replace the moving dots. */
export const isStill = signal(preference.matches);

preference.addEventListener('change', () => (isStill.value = preference.matches));
