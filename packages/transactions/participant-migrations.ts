import type { SchemaMigrations } from '#service-kit/process/schemas.js';

/** The migrations of a participant: those of its own tables in `directory`, then those of the fence. */
export function participantMigrations(schema: string, directory: string): SchemaMigrations[] {
  return [
    { schema, directory },
    { schema, directory: 'packages/transactions/migrations', table: 'participant_migrations' },
  ];
}
