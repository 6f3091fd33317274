import { it } from '@jest/globals';

/** `it` on a machine that can run the test. Elsewhere it is reported as skipped; a test that returned early would count as passed. */
export function itIf(applies: boolean): typeof it.skip {
  return applies ? it : it.skip;
}
