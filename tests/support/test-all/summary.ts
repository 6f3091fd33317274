import { alignColumns } from '#rendering/text-table.js';
import { listChangesSince, readAttempts, readCommit, resultsFile, type Attempt } from './results.js';
import type { Unit } from './unit.js';

const headings = {
  passed: 'Passed',
  outdated: 'Passed only on another commit',
  new: 'Never ran',
  unfinished: 'Interrupted, or still running',
  skipped: 'Skipped, wholly or in part',
  flaky: 'Passed, but also failed on this commit',
  failed: 'Failed',
};
export type Status = keyof typeof headings;

/** The last attempt on `commit` decides, or else the last attempt on any commit. */
export function judgeUnit(
  name: string,
  attempts: readonly Attempt[],
  commit: string,
): { status: Status; last?: Attempt } {
  const own = attempts.filter(({ unit }) => unit === name);
  const current = own.filter((attempt) => attempt.commit === commit);
  const last = current.at(-1) ?? own.at(-1);
  if (last === undefined) return { status: 'new' };
  if (last.outcome !== 'passed') return { status: last.outcome, last };
  if (current.length === 0) return { status: 'outdated', last };
  return { status: current.some(({ outcome }) => outcome === 'failed') ? 'flaky' : 'passed', last };
}

export function describeAttempt({
  unit,
  seed,
  commit,
  outcome,
  durationMs,
  reason = '',
  log,
}: Attempt): string[] {
  return [
    seed === undefined ? unit : `${unit}, seed ${seed}`,
    commit,
    `${(durationMs / 60_000).toFixed(1)} min`,
    outcome === 'passed' ? '' : `${log}  ${reason}`,
  ];
}

/** @returns true if all these units have passed on the current commit, and never failed on it */
export function printSummary(chosen: readonly Unit[], total = chosen.length): boolean {
  const commit = readCommit();
  const { attempts, damagedLines } = readAttempts();
  const units = chosen.map(({ name }) => ({ name, ...judgeUnit(name, attempts, commit) }));
  for (const [status, heading] of Object.entries(headings)) {
    const found = units.filter((unit) => unit.status === status);
    printSection(
      heading,
      found.map(({ name, last }) => (last ? describeAttempt(last) : [name])),
    );
  }
  const earlier = attempts.filter((attempt) =>
    units.some(({ name, last }) => name === attempt.unit && last !== attempt),
  );
  printSection(
    'Earlier failures',
    earlier.filter(({ outcome }) => outcome === 'failed').map(describeAttempt),
  );
  printSection(
    'Damaged lines, whose results are lost',
    damagedLines.map((line) => [`${resultsFile}:${line}`]),
  );
  if (commit.includes('+'))
    printSection(
      'Uncommitted changes, which count as another commit',
      (listChangesSince(commit) ?? []).map((path) => [path]),
    );
  if (units.some(({ status }) => status === 'flaky'))
    console.log(
      '\nA later pass does not cancel a failure. Mend the product or the check, and commit that change.',
    );
  const passed = units.filter(({ status }) => status === 'passed');
  const minutes = passed.reduce((sum, { last }) => sum + (last?.durationMs ?? 0), 0) / 60_000;
  const tree = commit.includes('+') ? ', which has uncommitted changes' : '';
  const others = chosen.length < total ? ` --summary shows all ${total} units.` : '';
  console.log(
    `\n${passed.length} of ${chosen.length} units passed in ${minutes.toFixed(1)} min on ${commit}${tree}.${others}`,
  );
  return passed.length === chosen.length;
}

function printSection(heading: string, rows: readonly string[][]): void {
  if (rows.length > 0) console.log([`\n${heading}:`, ...alignColumns(rows)].join('\n  '));
}
