/** True for a suite that is named by its path, as in the search. It then also runs tests that take long and find little that others miss. */
export const runsAll = process.env['TRISTATE_TESTS'] === 'all';

/** Every `step`-th case, from the first one on. With `runsAll`, all cases. */
export function sampleOf<Case>(cases: readonly Case[], step: number): Case[] {
  return cases.filter((_, index) => runsAll || index % step === 0);
}
