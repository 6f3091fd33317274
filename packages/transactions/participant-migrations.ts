import type { SchemaMigrations } from '#service-kit/process/schemas.js';

/** @throws Error unless SQL can contain the name without quotes */
export function requireSchemaName(schema: string): void {
  if (!/^[a-z_][a-z0-9_]*$/.test(schema))
    throw new Error(
      `The name of a schema has lower-case letters, digits and _, unlike "${schema}". Write _ for a hyphen.`,
    );
}

/** The migrations of a participant: those of its own tables in `directory`, if any, then those of the fence. */
export function participantMigrations(schema: string, directory?: string): SchemaMigrations[] {
  requireSchemaName(schema);
  return [
    ...(directory === undefined ? [] : [{ schema, directory }]),
    { schema, directory: 'packages/transactions/migrations', table: 'participant_migrations' },
  ];
}

/** The migrations of a service that begins transactions: those of a participant, and the tables of its intents. */
export function initiatorMigrations(schema: string, directory?: string): SchemaMigrations[] {
  return [
    ...participantMigrations(schema, directory),
    { schema, directory: 'packages/transactions/initiator/migrations', table: 'initiator_migrations' },
  ];
}
