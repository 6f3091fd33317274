import type { Connections } from './connections.js';
import { columnList, type CopyPlan, type Flow } from './copy-plan.js';

interface Checksum {
  flow: number;
  rows: string;
  hash: string | null;
}

/**
 * Checks that the source and target databases have the same rows. It compares the row count and a checksum for each flow,
 * that is, for the rows of one table that go from one source to one target.
 *
 * @param maxRows limits the comparison to this many rows of each flow, starting at the highest key. Ids grow with time,
 * so these are the newest rows.
 * @throws Error that lists the tables that differ
 */
export async function requireEqual(
  connections: Connections,
  plan: CopyPlan,
  maxRows?: number,
): Promise<void> {
  const read = async (databases: readonly string[], side: 'source' | 'target'): Promise<Checksum[]> => {
    const ofDatabases = databases.map(async (database) => {
      const parts = plan.flows.flatMap((flow, index) =>
        flow[side] === database
          ? checksumSql(flow, index, side === 'source' ? flow.inSource : flow.inTarget, maxRows)
          : [],
      );
      // Force an index scan. The planner cannot estimate how many rows match a shard's filter, and might sort the whole
      // table.
      await connections.query(database, 'SET enable_sort = off');
      return connections.query<Checksum>(database, parts.join(' UNION ALL '));
    });
    return (await Promise.all(ofDatabases)).flat().sort((one, other) => one.flow - other.flow);
  };
  const inSources = await read(plan.sources, 'source');
  const inTargets = await read(plan.targets, 'target');
  const differences = plan.flows.flatMap(({ table, source, target }, index) => {
    const [sent, received] = [inSources[index], inTargets[index]];
    if (sent?.rows !== received?.rows)
      return `${table.name} has ${sent?.rows} rows in ${source} and ${received?.rows} in ${target}`;
    return sent?.hash === received?.hash
      ? []
      : `${table.name} has other values in ${target} than in ${source}`;
  });
  if (differences.length > 0) throw new Error(`The copy differs from its source: ${differences.join('; ')}.`);
}

function checksumSql({ table }: Flow, index: number, condition: string, maxRows: number | undefined): string {
  const order = table.key.map((column) => `${column} DESC`).join(', ');
  return `
    SELECT ${index} AS flow, count(*) AS rows, sum(hashtextextended(compared::text, 0))::text AS hash
    FROM (
      SELECT ${columnList(table)} FROM ${table.name} WHERE ${condition}
      ${maxRows === undefined ? '' : `ORDER BY ${order} LIMIT ${maxRows}`}
    ) AS compared`;
}
