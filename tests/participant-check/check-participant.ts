import type { BranchDatabase } from '#transactions/participant/branch-database.js';
import { SequenceCheck, type HandlerCheck } from '#transactions/testing/sequence-check.js';
import { checkParticipant as checkOnServer } from 'tristate-shop/testing';
import { newOwnPostgresForTest } from '../system/integration/postgres-for-test.js';

/** The check of `tristate-shop/testing` for the tests of the checkout. With `migrations`, it starts PostgreSQL itself. */
export async function checkParticipant<Payload>(
  check: HandlerCheck<Payload> & ({ migrations: string } | { database: BranchDatabase }),
): Promise<void> {
  if ('database' in check) return new SequenceCheck(check, check.database).run();
  const postgres = await newOwnPostgresForTest();
  try {
    await checkOnServer({ ...check, url: await postgres.createOwner('check') });
  } finally {
    await postgres.remove();
  }
}
