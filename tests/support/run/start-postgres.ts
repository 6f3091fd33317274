import {
  newOwnPostgresForTest,
  type OwnPostgresForTest,
} from '../../system/integration/postgres-for-test.js';
import start from './start.js';

const maxPreparedTransactions = 256;

let postgres: OwnPostgresForTest | undefined;

/** Starts the server on which each suite gets its own databases. */
export default async function startPostgres(): Promise<void> {
  await start();
  postgres = await newOwnPostgresForTest(maxPreparedTransactions);
  postgres.share();
}

export async function stopPostgres(): Promise<void> {
  await postgres?.remove();
}
