import { computed, signal } from '@preact/signals';
import { parameter, setParameters } from './address.js';

const darkSystem = matchMedia('(prefers-color-scheme: dark)');
const isSystemDark = signal(darkSystem.matches);
darkSystem.addEventListener('change', () => (isSystemDark.value = darkSystem.matches));

/** `theme=dark` or `theme=light` in the address overrides the preference of the system. */
export const isDark = computed(() => {
  const chosen = parameter('theme');
  return chosen === undefined ? isSystemDark.value : chosen === 'dark';
});

export function toggleTheme(): void {
  setParameters({ theme: isDark.value ? 'light' : 'dark' });
}
