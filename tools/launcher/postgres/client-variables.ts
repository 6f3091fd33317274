/**
 * Removes PGSSLMODE, PGOPTIONS and all other variables of PostgreSQL's clients from this process and its children. In
 * a user's shell they describe the user's own servers. The driver would apply them to each connection to the shop's.
 */
export function ignorePostgresVariables(): void {
  for (const name of Object.keys(process.env)) if (/^PG[A-Z_]+$/.test(name)) delete process.env[name];
}
