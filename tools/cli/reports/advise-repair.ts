import type { Verdict } from '#client/control-client.js';
import { violatingGids } from '#client/repair-all.js';

/** More transactions get one command for all. */
const maxCommands = 5;

/** Returns advice on how to repair the orders that a verdict reports. A repair needs a coordinator. */
export function adviseRepair(verdict: Pick<Verdict, 'laws'>, hasCoordinator = true): string[] {
  const gids = violatingGids(verdict);
  if (gids.length === 0) return [];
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
    ];
  return [
    ...list,
    '',
    'If the branches of an order have diverged, a repair gives them one outcome:',
    ...(isLong ? ['--all'] : gids).map((what) => `  npx tristate transaction repair ${what}`),
    'Then verify again. Orders without a commit protocol cannot be repaired.',
  ];
}
