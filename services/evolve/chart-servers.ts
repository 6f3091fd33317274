/** The move on the chart's own servers, where the Job has a superuser. */
import { readFileSync } from 'node:fs';
import pg from 'pg';
import { closeSql, comments, findClosed, formerDatabases, shutOut } from './moved-databases.js';
import { passwordFileOf, urlOf, type Carry, type Plan } from './plan.js';
import { hasRow, withSession } from './primary.js';

/**
 * Runs `carry`, and then closes the former databases and opens the new databases. A closed database stays closed to its
 * owner meanwhile, because pods can be waiting to get in: those of a rollback, or of a stage that lacks its data.
 *
 * @throws Error if the data of the new stage has moved on too
 */
export async function moveOnChartServers<Result>(
  plan: Plan,
  primary: string,
  carry: Carry<Result>,
): Promise<Result> {
  const superuserUrl = urlOf(plan, primary, 'postgres');
  const entered = new Set([plan.from, plan.to].flatMap((placement) => Object.values(placement).flat()));
  const waiting = await withSession(superuserUrl, async (client) => {
    for (const name of formerDatabases(plan)) await requireData(client, name);
    for (const name of plan.create) await createDatabase(client, plan, name);
    const closed = await findClosed(client, plan.create);
    const movedOn = [...closed.keys()].filter((name) => closed.get(name) !== comments.waiting);
    if (movedOn.length > 0)
      throw new Error(
        `The data of stage ${plan.toStage} has moved on from ${movedOn.join(', ')} to a later stage. Upgrade to that stage.`,
      );
    for (const name of entered) await createDeputy(client, plan, name);
    return [...closed.keys()];
  });
  let result: Result;
  try {
    result = await carry((name) => {
      const url = new URL(superuserUrl);
      url.username = deputyOf(name);
      url.pathname = `/${name}`;
      return url.href;
    });
  } finally {
    await withSession(superuserUrl, async (client) => {
      for (const name of entered) await dropDeputy(client, name);
    });
  }
  await Promise.all(
    formerDatabases(plan).map((database) =>
      shutOut(plan, primary, { database, role: 'postgres', comment: comments.moved }),
    ),
  );
  const open = (name: string): string =>
    `GRANT CONNECT ON DATABASE ${name} TO ${name}; COMMENT ON DATABASE ${name} IS NULL;`;
  await withSession(superuserUrl, (client) =>
    client.query(waiting.map(pg.escapeIdentifier).map(open).join('')),
  );
  return result;
}

const passwordOf = (plan: Plan, role: string): string =>
  pg.escapeLiteral(readFileSync(passwordFileOf(plan, role), 'utf8').trim());

const hasRole = (client: pg.Client, name: string): Promise<boolean> =>
  hasRow(client, 'SELECT FROM pg_roles WHERE rolname = $1', name);

const hasDatabase = (client: pg.Client, name: string): Promise<boolean> =>
  hasRow(client, 'SELECT FROM pg_database WHERE datname = $1', name);

async function requireData(client: pg.Client, source: string): Promise<void> {
  if (!(await hasDatabase(client, source)))
    throw new Error(`There is no database ${source}, so nothing was copied. Correct evolve.fromStage.`);
  if ((await findClosed(client, [source])).get(source) === comments.waiting)
    throw new Error(
      `The database ${source} has never received the shop's data, so nothing was copied. Keep the installed stage, and set evolve.fromStage to the stage that has the data.`,
    );
}

/**
 * Creates a role and its closed database, as charts/tristate/files/postgres-server.sh does. That script learns of them only
 * after the upgrade, and up to two minutes late.
 */
async function createDatabase(client: pg.Client, plan: Plan, name: string): Promise<void> {
  const quoted = pg.escapeIdentifier(name);
  if (!(await hasDatabase(client, name))) {
    await client.query(`${(await hasRole(client, name)) ? 'ALTER' : 'CREATE'} ROLE ${quoted} NOLOGIN`);
    await client.query(`CREATE DATABASE ${quoted} OWNER ${quoted}`);
    await client.query(closeSql(name, comments.waiting));
  }
  // A role from a failed upgrade has a password that Helm has not stored.
  await client.query(`
    ALTER ROLE ${quoted} LOGIN PASSWORD ${passwordOf(plan, name)};
    REVOKE ALL ON DATABASE ${quoted} FROM PUBLIC`);
  if (await hasDatabase(client, 'cluster'))
    await client.query(`GRANT CONNECT ON DATABASE cluster TO ${quoted}`);
}

/**
 * The role with which the Job enters a database. Its sessions act as the owner, which may be shut out, or have the password
 * of a removed release.
 */
const deputyOf = (database: string): string => `evolve-${database}`;

async function createDeputy(client: pg.Client, plan: Plan, database: string): Promise<void> {
  const [deputy, owner] = [deputyOf(database), database].map(pg.escapeIdentifier);
  // An interrupted Job leaves the role behind.
  await dropDeputy(client, database);
  await client.query(`
    CREATE ROLE ${deputy} LOGIN PASSWORD ${passwordOf(plan, 'postgres')} IN ROLE ${owner};
    ALTER ROLE ${deputy} SET role = ${owner};
    GRANT CONNECT ON DATABASE ${owner} TO ${deputy}`);
}

async function dropDeputy(client: pg.Client, database: string): Promise<void> {
  if (!(await hasRole(client, deputyOf(database)))) return;
  const [deputy, name] = [deputyOf(database), database].map(pg.escapeIdentifier);
  await client.query(`REVOKE CONNECT ON DATABASE ${name} FROM ${deputy}; DROP ROLE ${deputy}`);
}
