// The entry point `tristate-shop/testing`.
import { randomUUID } from 'node:crypto';
import { Database } from '#database/postgres/database.js';
import { newClient } from '#database/postgres/connect.js';
import { connectionOptions } from '#database/postgres/connection-options.js';
import { migrate } from '#database/postgres/migrations.js';
import { createLogger } from '#service-kit/logging/logger.js';
import { Metrics } from '#service-kit/metrics/metrics.js';
import { participantMigrations } from '../participant-migrations.js';
import { SequenceCheck, type HandlerCheck } from './sequence-check.js';

export type { Arranged } from './sequence-check.js';

export interface ParticipantCheck<Payload> extends HandlerCheck<Payload> {
  /** Any database of a PostgreSQL server, for a user with CREATEDB. The check works in a new database, and drops it. */
  readonly url: string;
  /** The folder with the migrations of the handler's own tables. */
  readonly migrations: string;
}

/**
 * Sends a handler every short sequence of messages: duplicates, a cancel before its try, a late try, and two messages at
 * once. It includes 2PC if the server allows prepared transactions.
 *
 * @throws Error with the shortest sequence after which a response or the business data is wrong
 */
export async function checkParticipant<Payload>(check: ParticipantCheck<Payload>): Promise<void> {
  if (!URL.canParse(check.url)) throw new Error('url must be postgres://USER:PASSWORD@HOST:PORT/DATABASE');
  const name = `participant_check_${randomUUID().slice(0, 8)}`;
  const { href: connectionString } = Object.assign(new URL(check.url), { pathname: `/${name}` });
  const logger = createLogger({ name, service: name, logLevel: 'silent' });
  await using cleanUp = new AsyncDisposableStack();
  const server = cleanUp.adopt(newClient(connectionOptions(check.url)), (client) => client.end());
  await server.connect();
  await server.query(`CREATE DATABASE ${name}`);
  cleanUp.defer(async () => {
    await server.query(`DROP DATABASE ${name} WITH (FORCE)`);
  });
  for (const { schema, directory, table } of participantMigrations(check.handler.schema, check.migrations))
    await migrate({ connectionString }, schema, directory, logger, table);
  const config = { connectionString, poolSize: 8, members: [], maxReplicaLagMs: 0 };
  const database = new Database(config, name, new Metrics({ service: name, process: name }), logger);
  cleanUp.defer(() => database.close());
  await database.start();
  await new SequenceCheck(check, database).run();
}
