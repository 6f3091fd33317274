import { existsSync, readFileSync } from 'node:fs';
import { Problem } from '#contract/errors/problem.js';

/**
 * However a run of `evolve` ends, the launcher gives each cluster the modes that it has recorded at the start of the run.
 * So any other change of a mode would be undone.
 *
 * @param recordPath the launcher's `evolve.json`; undefined without a launcher
 * @throws Problem `evolve-running`
 */
export function refuseDuringEvolve(recordPath: string | undefined): void {
  if (recordPath === undefined || !existsSync(recordPath)) return;
  const { run } = JSON.parse(readFileSync(recordPath, 'utf8')) as { run?: unknown };
  if (run === undefined) return;
  throw new Problem(
    'evolve-running',
    '`evolve` has not ended, and would undo this change. Try again after its end. If it was interrupted, first start the shop again',
  );
}
