const removed: NodeJS.ProcessEnv = {};

/**
 * Removes PGSSLMODE, PGOPTIONS and all other variables of PostgreSQL's clients from this process and its children. In
 * a user's shell they describe the user's own servers. The driver would apply them to each connection to the shop's.
 */
export function ignorePostgresVariables(): void {
  for (const name of Object.keys(process.env).filter((one) => /^PG[A-Z_]+$/.test(one))) {
    removed[name] = process.env[name];
    delete process.env[name];
  }
}

/** Returns the environment with the variables that `ignorePostgresVariables` has removed, for a command of the user. */
export function userEnvironment(): NodeJS.ProcessEnv {
  return { ...process.env, ...removed };
}
