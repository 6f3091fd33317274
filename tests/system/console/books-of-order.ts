import type { Client } from 'pg';
import { asSuperuser } from '#launcher/postgres/roles.js';
import { findLiveRun } from '#launcher/state/run-record.js';
import { findStateFolder } from '#launcher/state/state-folder.js';
import type { EffectState } from '#protocols/trace/effects.js';

/** `nothing`: the tables have no row of the order. */
export type Booked = 'moved' | 'held' | 'returned' | 'nothing';

/** For each schema, a query for the kinds of an order's rows. */
const queries = {
  inventory: `
    SELECT CASE kind WHEN 'taken' THEN 'moved' ELSE 'returned' END AS kind FROM inventory.movements WHERE gid = $1
    UNION SELECT 'held' FROM inventory.reservations WHERE gid = $1`,
  account: `
    SELECT CASE kind WHEN 'debit' THEN 'moved' ELSE 'returned' END AS kind FROM account.entries WHERE gid = $1
    UNION SELECT 'held' FROM account.holds WHERE gid = $1`,
  shipping: `SELECT CASE WHEN is_tried THEN 'held' ELSE 'moved' END AS kind FROM shipping.branches WHERE gid = $1`,
};

const prepared = `
  SELECT 'held' AS kind FROM pg_prepared_xacts WHERE database = current_database() AND gid LIKE $1 || '/%'`;

const column = async (client: Client, text: string, ...values: string[]): Promise<string[]> =>
  (await client.query({ text, values, rowMode: 'array' })).rows.flat();

/** Returns what the primaries have about an order, in the order of its branches. It asks no service. */
export async function booksOfOrder(stateFolder: string, gid: string): Promise<Booked[]> {
  const state = findStateFolder(stateFolder)!;
  const found = new Map<string, Booked>();
  const readDatabase = async (client: Client): Promise<void> => {
    const schemas = await column(client, 'SELECT nspname FROM pg_namespace');
    for (const [schema, text] of Object.entries(queries).filter(([name]) => schemas.includes(name))) {
      const kinds = [...(await column(client, text, gid)), ...(await column(client, prepared, gid))];
      found.set(
        schema,
        (['returned', 'moved', 'held'] as const).find((one) => kinds.includes(one)) ?? 'nothing',
      );
    }
  };
  const ofPrimary = 'SELECT datname FROM pg_database WHERE NOT datistemplate AND NOT pg_is_in_recovery()';
  for (const { port } of findLiveRun(state)!.processes.filter(({ kind }) => kind === 'postgres'))
    for (const database of await asSuperuser(state, port, (client) => column(client, ofPrimary)))
      await asSuperuser(state, port, readDatabase, database);
  return Object.keys(queries).flatMap((schema) => found.get(schema) ?? []);
}

/** True if a statement about a branch is true. An added service deletes the row of work that it takes back. */
export function fitsBooks(stated: EffectState, booked: Booked, isAdded: boolean): boolean {
  if (stated === 'cancelled') return booked === 'nothing' || booked === 'returned';
  if (stated === 'untouched' || (stated === 'returned' && isAdded)) return booked === 'nothing';
  return stated === 'unknown' || stated === booked;
}
