import { targetsOf } from '#database/evolve/moves.js';
import { clusterDatabase, failoverRole, replicatorRole } from '#database/postgres/replication-names.js';
import { placementOf } from '../plan.js';
import { superuser } from '../postgres/roles.js';
import type { Values } from '../topology.js';
import type { EvolveRecord } from './evolve-record.js';

const withoutShopData = [superuser, clusterDatabase, failoverRole, replicatorRole];

/**
 * Lines for the start of a shop: the data that its stage opens, and how `evolve` relates it to that of other stages.
 * @param others databases of earlier runs that this stage does not use
 * @param at the option --state
 */
export function describeOpenedData(
  values: Values,
  { readOnly, reachedStage, run }: EvolveRecord,
  others: readonly string[],
  at: string,
): string[] {
  const { number } = values.stage;
  const own = [...new Set(Object.values(placementOf(values)).flat())];
  const opens = `Stage ${number} opens the ${own.length === 1 ? 'database' : 'databases'} ${own.join(', ')}`;
  if (own.some((name) => readOnly.includes(name)))
    return [
      `! ${opens}, read-only: \`evolve\` has moved this data to stage ${reachedStage}.`,
      `  To order, start that stage. There, \`npx tristate evolve${at} --delete-old\` deletes the old databases.`,
    ];
  // The start drops the targets of an interrupted copy.
  const ignored = [...withoutShopData, ...readOnly, ...targetsOf(run?.step?.moves ?? [])];
  const separate = others.filter((name) => !ignored.includes(name));
  if (separate.length > 0)
    return [
      `! ${opens}. The data of other stages (${separate.join(', ')}) stays separate.`,
      `  To take customers and orders along, start the earlier stage, and run \`npx tristate evolve${at} --to N\`.`,
    ];
  const hasLater = values.services.coordinator.replicas === 0;
  return [
    `  ${opens}.${hasLater ? ` \`npx tristate evolve${at} --to N\` takes the data to a later stage.` : ''}`,
  ];
}
