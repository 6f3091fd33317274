import type pg from 'pg';

export class UnsupportedEncoding extends Error {}

/**
 * Checks that the database uses UTF8. Other encodings cannot store every name, and the search needs Unicode
 * normalization.
 *
 * @throws UnsupportedEncoding with the statement that creates a suitable database
 */
export async function requireUtf8(client: pg.ClientBase): Promise<void> {
  const { rows } = await client.query<{ name: string; encoding: string }>(
    `SELECT quote_ident(current_database()) AS name, current_setting('server_encoding') AS encoding`,
  );
  const [row] = rows;
  if (row === undefined || row.encoding === 'UTF8') return;
  const { name, encoding } = row;
  throw new UnsupportedEncoding(
    `The database ${name} has the encoding ${encoding}, and the shop needs UTF8. Nothing was changed. ` +
      `Save its data with pg_dump, if it has any, and restore it into a new database:\n` +
      `  CREATE DATABASE ${name} OWNER ${name} TEMPLATE template0 ENCODING 'UTF8' LOCALE 'C';`,
  );
}
