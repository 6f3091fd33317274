/**
 * The move on a server of the user, where the Job has only the owners of the databases. An owner may close its database, but
 * nobody can look inside afterwards. So the comment of a closed database says where its data is.
 */
import pg from 'pg';
import { closeSql, comments, findClosed, formerDatabases, shutOut } from './moved-databases.js';
import { urlOf, type Carry, type Plan } from './plan.js';
import { hasRow, withSession } from './primary.js';

const insufficientPrivilege = '42501';
const beforeTarget = `${comments.moved}, whose orders are in `;

/**
 * Runs `carry`, and then closes the former databases.
 *
 * @returns undefined if an earlier run has carried the data
 * @throws Error if the former databases cannot be closed, or if their data has moved to other databases
 */
export async function moveOnExternalServer<Result>(
  plan: Plan,
  primary: string,
  carry: Carry<Result>,
): Promise<Result | undefined> {
  const [target] = plan.to.orders;
  const former = formerDatabases(plan);
  const closed = await withSession(urlOf(plan, primary, target), async (client) => {
    const found = await findClosed(client, former);
    for (const name of found.keys()) await requireMovedHere(client, name, target);
    return found;
  });
  const open = former.filter((name) => !closed.has(name));
  for (const name of open)
    await withSession(urlOf(plan, primary, name), (client) => requireClosable(client, name));
  // Only a run that has carried all data closes a database.
  const result = closed.size > 0 ? undefined : await carry((name) => urlOf(plan, primary, name));
  for (const database of open)
    await shutOut(plan, primary, { database, role: database, comment: beforeTarget + target });
  return result;
}

/** Follows the comments from the closed database `name`, also over several moves. `client` is connected to `target`. */
async function requireMovedHere(client: pg.Client, name: string, target: string): Promise<void> {
  const visited = new Set<string>();
  let place = name;
  while (!visited.has(place)) {
    visited.add(place);
    const comment = (await findClosed(client, [place])).get(place);
    if (comment?.startsWith(beforeTarget) === true) place = comment.slice(beforeTarget.length);
  }
  if (place === name)
    throw new Error(`The database ${name} is closed, so nothing was copied. Grant its owner CONNECT.`);
  if (place !== target)
    throw new Error(`The orders of ${name} have moved to ${place}. Upgrade to the stage of that database.`);
  if (!(await hasRow(client, `SELECT WHERE to_regclass('orders.orders') IS NOT NULL`)))
    throw new Error(
      `The orders of ${name} have moved to ${target}, which is empty now. Restore that database.`,
    );
}

/** Tries it in a transaction, because a move whose former databases stay open must not begin. */
async function requireClosable(client: pg.Client, name: string): Promise<void> {
  await client.query('BEGIN');
  const isClosed = await client.query(closeSql(name, comments.moved)).then(
    async () => (await findClosed(client, [name])).size > 0,
    (error: unknown) => {
      if (error instanceof pg.DatabaseError && error.code === insufficientPrivilege) return false;
      throw error;
    },
  );
  await client.query('ROLLBACK');
  if (!isClosed)
    throw new Error(
      `Nothing was copied, because the role ${name} could not close its database afterwards, and a rollback would serve old data. ` +
        `It must own the database ${name}, be no superuser, and have CONNECT through no other role.`,
    );
}
