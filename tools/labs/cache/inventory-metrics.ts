import type { LabHost } from '#hosts/lab-host.js';

/** Sums of the counters of all inventory instances since their start. */
export interface Counts {
  /** SQL statements that looked for products. */
  readonly queries: number;
  /** Reads through the cache. */
  readonly reads: number;
  /** Reads without a database query. */
  readonly answered: number;
}

/** Results of reads that queried the database. */
const loads = new Set(['miss', 'behind', 'unreadable', 'unavailable', 'bypassed']);

export async function readCounts(host: LabHost): Promise<Counts> {
  return (await host.readMetrics('inventory')).map(countsIn).reduce(add);
}

/** @param text in the format of Prometheus */
export function countsIn(text: string): Counts {
  let counts: Counts = { queries: 0, reads: 0, answered: 0 };
  for (const [, name = '', labels = '', value = '0'] of text.matchAll(/^(\w+)\{([^}]*)\} (\S+)$/gm)) {
    if (name === 'sql_statement_duration_seconds_count' && /statement="product-/.test(labels)) {
      counts = { ...counts, queries: counts.queries + Number(value) };
    }
    const result = name === 'cache_reads_total' ? /result="([^"]*)"/.exec(labels)?.[1] : undefined;
    if (result === undefined) continue;
    const answered = loads.has(result) ? 0 : Number(value);
    counts = { ...counts, reads: counts.reads + Number(value), answered: counts.answered + answered };
  }
  return counts;
}

export function since(now: Counts, before: Counts): Counts {
  return {
    queries: now.queries - before.queries,
    reads: now.reads - before.reads,
    answered: now.answered - before.answered,
  };
}

function add(one: Counts, other: Counts): Counts {
  return {
    queries: one.queries + other.queries,
    reads: one.reads + other.reads,
    answered: one.answered + other.answered,
  };
}
