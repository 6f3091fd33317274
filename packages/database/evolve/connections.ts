import type pg from 'pg';

/** Opens a connection to a database of the primary. */
export type Connect = (database: string) => Promise<pg.Client>;

/** One connection to each database, opened at its first use. Closing them rolls back their transactions. */
export class Connections {
  private readonly clients = new Map<string, Promise<pg.Client>>();

  constructor(private readonly connect: Connect) {}

  /** Without `values`, the text may have several statements, and their rows are not returned. */
  async query<Row extends pg.QueryResultRow>(
    database: string,
    text: string,
    values?: unknown[],
  ): Promise<Row[]> {
    const client = this.clients.get(database) ?? this.connect(database);
    this.clients.set(database, client);
    return (await (await client).query<Row>(text, values)).rows;
  }

  /** Runs the text in all these databases at once. */
  async inEach(databases: readonly string[], text: (database: string) => string): Promise<void> {
    await Promise.all(databases.map((database) => this.query(database, text(database))));
  }

  async close(): Promise<void> {
    const clients = [...this.clients.values()];
    this.clients.clear();
    await Promise.allSettled(clients.map(async (client) => (await client).end()));
  }
}

export async function withConnections<T>(
  connect: Connect,
  work: (connections: Connections) => Promise<T>,
): Promise<T> {
  const connections = new Connections(connect);
  try {
    return await work(connections);
  } finally {
    await connections.close();
  }
}
