import type { Verdict } from '#client/control-client.js';

/** An order that has ended differently in two services, as an invariant names it. */
const divergedOrder = /[0-9a-f-]{36}(?= was taken without| is confirmed but)/g;

/** The commands that repair the orders which a verdict names. */
export function adviseRepair({ laws }: Pick<Verdict, 'laws'>): string[] {
  const gids = new Set(laws.flatMap(({ actual }) => String(actual).match(divergedOrder) ?? []));
  if (gids.size === 0) return [];
  return [
    '',
    'If the branches of an order have diverged, a repair gives them one outcome:',
    ...[...gids].map((gid) => `  npx tristate transaction repair ${gid}`),
    'Then verify again. Orders without a commit protocol cannot be repaired.',
  ];
}
