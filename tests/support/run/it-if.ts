import { it } from '@jest/globals';

/** `it` where the test applies. Elsewhere it is reported as skipped; a test that returned early would count as passed. */
export function itIf(applies: boolean): typeof it.skip {
  return applies ? it : it.skip;
}
