import { join } from 'node:path';
import { shellWord } from '#bootstrap/shared/shell-word.mjs';
import type { KeptShop } from '#contract/console/experiment.js';
import { passwordPath, superuser } from '#launcher/postgres/roles.js';
import { listUsablePostgres } from '#launcher/state/data-folder.js';
import type { DataContext } from '../file/experiment.js';
import type { ExperimentShop } from './experiment-shop.js';
import { findDatabases } from './own-database.js';

const queries: readonly (readonly [DataContext, string])[] = [
  ['order', 'SELECT id, idempotency_key, status, code, total_minor FROM orders.orders ORDER BY id'],
  ['account', 'SELECT * FROM account.entries ORDER BY gid'],
  ['inventory', 'SELECT * FROM inventory.movements ORDER BY gid'],
];

/** Returns the commands that inspect and stop a shop. They contain the path of the password file, not the password. */
export async function listCommands(
  shop: ExperimentShop,
  orders: readonly { readonly id: string }[],
): Promise<Omit<KeptShop, 'variant' | 'round'>> {
  const { state } = shop;
  if (state === undefined) throw new Error('Only a shop of the experiment can be kept');
  const tristate = (words: string): string => `npx tristate ${words} --state ${shellWord(state.path)}`;
  const password = `PGPASSWORD="$(cat ${shellWord(passwordPath(state, superuser))})"`;
  const psql = shellWord(join(listUsablePostgres(undefined)[0]?.folder ?? '', 'bin/psql'));
  const ofDatabases = await Promise.all(
    queries.map(async ([context, sql]) =>
      ((await findDatabases(shop, context).catch(() => undefined)) ?? []).map(
        ({ port, name }) =>
          `env ${password} ${psql} -h 127.0.0.1 -p ${port} -U ${superuser} -d ${shellWord(name)} -c '${sql}'`,
      ),
    ),
  );
  return {
    state: state.path,
    queries: [
      tristate('status'),
      tristate('verify'),
      ...orders.map(({ id }) => tristate(`transaction ${id}`)),
      ...ofDatabases.flat(),
    ],
    repairs: shop.host.can.has('control-plane')
      ? orders.map(({ id }) => tristate(`transaction repair ${id}`))
      : [],
    stop: tristate('down --delete-data'),
  };
}
