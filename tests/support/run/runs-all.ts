/** True for `npm run test:all`, which also runs tests that take long and find little that others miss. */
export const runsAll = process.env['TRISTATE_TESTS'] === 'all';

/** Every `step`-th case, from the first one on. `npm run test:all` gets all cases. */
export function sampleOf<Case>(cases: readonly Case[], step: number): Case[] {
  return cases.filter((_, index) => runsAll || index % step === 0);
}
