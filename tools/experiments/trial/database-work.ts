import type { Target } from '#hosts/disturbance.js';
import type { LoadClock } from '#hosts/load/beside-load.js';
import type { DatabaseWork } from '../figures/observation.js';
import type { ExperimentShop } from '../shop/experiment-shop.js';
import { findPrimaries } from '../shop/targets.js';
import { countRowsRead } from './own-database.js';

interface Counters {
  readonly statements: number;
  /** By the server or cache that answered. */
  readonly reads: ReadonlyMap<string, number>;
  /** By the instance that executed them. */
  readonly messages: ReadonlyMap<string, number>;
  readonly rows: number | undefined;
}

/** They watch the database servers, and serve no request. */
const watchers = new Set(['database-failover', 'control-plane']);

/** Reads the counters at the start and at the end of the measurement. Undefined if a process does not respond. */
export async function watchDatabaseWork(
  shop: ExperimentShop,
  targets: readonly Target[],
  clock: LoadClock,
): Promise<DatabaseWork | undefined> {
  const services = new Set(
    targets.flatMap(({ kind, service }) => (kind === 'service' && !watchers.has(service) ? service : [])),
  );
  try {
    const primaries = await findPrimaries(shop.host, targets);
    await clock.until(0);
    const before = await readCounters(shop, [...services]);
    await clock.until(clock.durationMs);
    const after = await readCounters(shop, [...services]);
    // After a failover, the reads of a server are partly those of a replica.
    if (primaries === undefined || primaries.join() !== (await findPrimaries(shop.host, targets))?.join())
      return undefined;
    const readsOf = (server: string): number =>
      (after.reads.get(server) ?? 0) - (before.reads.get(server) ?? 0);
    return {
      statements: after.statements - before.statements,
      reads: [...after.reads.keys()].reduce((sum, server) => sum + readsOf(server), 0),
      primaryReads: primaries.reduce((sum, server) => sum + readsOf(server), 0),
      messages: new Map(
        [...after.messages].map(([name, count]) => [name, count - (before.messages.get(name) ?? 0)]),
      ),
      rows: after.rows === undefined ? undefined : after.rows - (before.rows ?? 0),
    };
  } catch {
    return undefined;
  }
}

async function readCounters({ host, state }: ExperimentShop, services: readonly string[]): Promise<Counters> {
  const [rows, ...texts] = await Promise.all([
    state && countRowsRead(state),
    ...services.map((service) => host.readMetrics(service)),
  ]);
  let statements = 0;
  const reads = new Map<string, number>();
  const messages = new Map<string, number>();
  for (const [, name, labels = '', value] of texts
    .flat()
    .join('\n')
    .matchAll(/^(\w+)\{([^}]*)\} (\S+)$/gm)) {
    if (name === 'sql_statement_duration_seconds_count') statements += Number(value);
    const server = name === 'reads_total' ? /from="([^"]*)"/.exec(labels)?.[1] : undefined;
    if (server !== undefined) reads.set(server, (reads.get(server) ?? 0) + Number(value));
    const instance =
      name === 'participant_message_duration_seconds_count'
        ? /process="([^"]*)"/.exec(labels)?.[1]
        : undefined;
    if (instance !== undefined) messages.set(instance, (messages.get(instance) ?? 0) + Number(value));
  }
  return { statements, reads, messages, rows };
}
