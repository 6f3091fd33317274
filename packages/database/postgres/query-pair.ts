import pg from 'pg';

type Results<First, Second> = [{ readonly rows: First[] }, { readonly rows: Second[] }];

/**
 * Runs the query `first`, and then the prepared statement `secondName`, which has no parameters. The connection must
 * have prepared that statement before.
 *
 * Both statements share one Sync message of PostgreSQL's protocol, so the server sends both results in one packet. Two
 * pipelined queries would get a packet each, and cost this process much more CPU time. The second statement still
 * starts after the first has ended, with a new snapshot.
 */
export function queryPair<First, Second>(
  client: pg.ClientBase,
  first: Required<Pick<pg.QueryConfig, 'name' | 'text' | 'values'>>,
  secondName: string,
): Promise<Results<First, Second>> {
  return new Promise((resolve, reject) => {
    // Given a config object instead of the text, pg would copy it with all property descriptors, which is slow.
    const query = new PairQuery(first.text, first.values, (error, results) =>
      error ? reject(error) : resolve(results as unknown as Results<First, Second>),
    );
    query.name = first.name;
    // Without this mode, pg would send an unnamed statement without parameters as plain text, and skip `_getRows`.
    query.queryMode = 'extended';
    query.secondName = secondName;
    client.query(query);
  });
}

/** A query that executes two statements. pg then passes an array with both results to the query's callback. */
class PairQuery extends pg.Query {
  // pg's constructor creates `name` and `queryMode`. Class fields would redefine both properties, which is slow in V8.
  declare name: string | undefined;
  declare queryMode: 'extended';
  secondName = '';

  /** Overrides the method with which pg sends Execute and Sync, after it has bound the first statement. */
  _getRows(connection: pg.Connection): void {
    connection.execute({}, true);
    connection.bind({ statement: this.secondName }, true);
    connection.describe({ type: 'P' }, true);
    connection.execute({}, true);
    connection.sync();
  }
}
