import { useLayoutEffect } from 'preact/hooks';
import { cue } from './projector.js';

/** While a slide has an `action`, the forward key of a remote control performs it, and does not turn the page. */
export function useCue(action: (() => void) | false): void {
  useLayoutEffect(() => {
    cue.value = action || undefined;
  });
  useLayoutEffect(() => () => (cue.value = undefined), []);
}
