import type { ControlClient, Verdict } from '#client/control-client.js';
import { repairEach, violatingGids } from '#client/repair-all.js';
import { newRepairDescriber } from './describe-repairs.js';

/** More transactions get one command for all. */
const maxCommands = 5;
/** Each dry run reads the books, so only the oldest and the newest transactions are examined. */
const maxExamined = 8;

export const noTransactionNamed =
  'No violation names a transaction, so no repair applies. If a violation lasts, decide which record is right, and correct the data by hand.';

/** Returns advice on the transactions that a verdict reports. It advises a repair only if a dry run has succeeded. */
export async function adviseRepair(
  verdict: Pick<Verdict, 'laws'>,
  control: Pick<ControlClient, 'repair'>,
  hasCoordinator = true,
): Promise<string[]> {
  const gids = violatingGids(verdict);
  const hasPendingOrders = verdict.laws.some(({ name, ok }) => !ok && name.includes('no order is PENDING'));
  if (gids.length === 0 && (hasCoordinator || !hasPendingOrders)) return ['', noTransactionNamed];
  const isLong = gids.length > maxCommands;
  const largestCount = Math.max(
    ...verdict.laws.map((invariant) => (invariant.gids && invariant.orders) ?? 0),
  );
  const amount =
    largestCount > gids.length
      ? `at least ${largestCount} transactions. These are ${gids.length} of them`
      : `${gids.length} transactions`;
  const list = isLong ? ['', `The services disagree about ${amount}:`, ...gids.map((gid) => `  ${gid}`)] : [];
  if (!hasCoordinator)
    return [
      ...list,
      '',
      'This stage has no coordinator, so no command can repair an order. A PENDING order continues when its customer',
      'repeats the request with the same Idempotency-Key, and `evolve` ends all PENDING orders on its way to stage 10.',
      'At stage 10, verify again: orders of this stage can be repaired there.',
    ];
  const sample = gids.toSpliced(maxExamined / 2, gids.length - maxExamined);
  const outcomes = await repairEach(control, sample, { isDryRun: true, pausesMs: [500, 2_000] });
  const repairable = outcomes.filter(({ result }) => result === 'committed' || result === 'undone');
  const agree = 'Its branches agree, so a repair would change nothing.';
  const obstacles = outcomes
    .filter((outcome) => !repairable.includes(outcome))
    .map((outcome) => ({ ...outcome, detail: outcome.detail || agree }))
    .flatMap(newRepairDescriber({ isDryRun: true }))
    .map((line) => `  ${line}`);
  const commands = isLong ? ['--all'] : repairable.map(({ gid }) => gid);
  const lines = [...list];
  if (obstacles.length > 0)
    lines.push('', 'A dry run has found no repair for these transactions:', ...obstacles);
  if (repairable.length > 0)
    lines.push(
      '',
      'A repair gives the branches of a transaction one outcome. Add --dry-run to see its changes first:',
      ...commands.map((what) => `  npx tristate transaction repair ${what}`),
    );
  else if (gids.length > sample.length)
    lines.push('To examine the others: npx tristate transaction repair --all --dry-run');
  return lines;
}
