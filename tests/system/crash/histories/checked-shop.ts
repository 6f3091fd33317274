/** A shop whose answers are checked: its configurations, and the test's access to its processes and databases. */
import { ControlClient } from '#client/control-client.js';
import type { Cluster } from '#client/database-client.js';
import { FrontDoorClient } from '#client/front-door-client.js';
import { LauncherClient } from '#client/launcher-client.js';
import { inspectShop } from '#launcher/shop/inspect-shop.js';
import { asSuperuser } from '#launcher/postgres/roles.js';
import { findLiveRun, type RunRecord } from '#launcher/state/run-record.js';
import type { Mapping } from '#launcher/plan/values/mapping.js';
import type { BenchShop } from '../../../../bench/shop/bench-shop.js';
import { waitUntil } from '../../e2e/wait-until.js';

export interface Configuration {
  readonly stage: 7 | 10;
  readonly layout: 'shared' | 'separate';
  /** True if each order has a fourth branch, in the added service of examples/shipping. */
  readonly hasShipping: boolean;
}

/** A seed selects the configuration at its position, counted from 1 and cyclically. */
export const configurations: readonly Configuration[] = [
  { stage: 10, layout: 'shared', hasShipping: true },
  { stage: 10, layout: 'separate', hasShipping: false },
  { stage: 10, layout: 'shared', hasShipping: false },
  { stage: 10, layout: 'separate', hasShipping: true },
  { stage: 7, layout: 'shared', hasShipping: false },
];

const shipping = {
  program: 'examples/shipping',
  replicas: 2,
  database: 'shipping',
  routes: ['/api/shipments'],
  participant: true,
  orderBranch: 'bookShipment',
};

export function valuesOf({ layout, hasShipping }: Configuration): Mapping {
  return {
    // A second replica for each of five clusters would starve the shop on two cores.
    postgres: { layout, replicas: layout === 'shared' ? 2 : 1 },
    ...(hasShipping && { services: { shipping } }),
  };
}

export function nameOf({ stage, layout, hasShipping }: Configuration): string {
  return `stage ${stage}, ${layout} layout${hasShipping ? ', with shipping' : ''}`;
}

/** The timeout of each wait. Only a shop that hangs reaches it. */
export const deadlineMs = 120_000;

export class CheckedShop {
  readonly url: string;
  readonly adminToken: string;
  readonly control: ControlClient;
  readonly launcher: LauncherClient;

  constructor(
    private readonly bench: BenchShop,
    readonly configuration: Configuration,
  ) {
    this.url = this.run.url;
    this.adminToken = bench.adminToken;
    this.control = new ControlClient(new FrontDoorClient(this.url), this.adminToken);
    this.launcher = new LauncherClient(this.run.acts!.port, this.adminToken);
  }

  /** Returns the names of the processes that match, including the processes that are down. */
  namesOf(pattern: RegExp): string[] {
    return this.run.acts!.targets.map(({ name }) => name).filter((name) => pattern.test(name));
  }

  /** Runs a statement as the superuser. */
  async sql(server: string, database: string, text: string): Promise<Record<string, string>[]> {
    const port = this.run.processes.find(({ name }) => name === server)?.port;
    if (port === undefined) throw new Error(`${server} does not run`);
    return asSuperuser(
      this.bench.shop.state,
      port,
      async (client) => (await client.query(text)).rows,
      database,
    );
  }

  /** Waits until all processes are ready, and each cluster has a primary and all its replicas. Returns the clusters. */
  untilWhole(): Promise<Cluster[]> {
    let missing: string[] = [];
    const findClusters = async (): Promise<Cluster[] | undefined> => {
      const { processes } = await inspectShop(this.bench.shop.state, this.run);
      const ready = processes.filter(({ state }) => state === 'ready').map(({ name }) => name);
      const clusters = await this.control.database.pollAll();
      missing = [
        ...this.namesOf(/./).filter((name) => !ready.includes(name)),
        ...(clusters?.filter((cluster) => !isSteady(cluster)).map(({ name }) => `the cluster ${name}`) ?? [
          'the clusters',
        ]),
      ];
      return missing.length === 0 ? clusters : undefined;
    };
    return waitUntil('a whole shop', deadlineMs, findClusters, () => `Not ready: ${missing.join(', ')}`);
  }

  /** Resolves when every replica has stored all that was committed before this call. No failover can lose that. */
  async untilReplicated(clusters: readonly Cluster[]): Promise<void> {
    for (const { primary, members } of clusters) {
      const [{ lsn }] = await this.sql(primary!, 'postgres', 'SELECT pg_current_wal_flush_lsn() AS lsn');
      const current = `SELECT FROM pg_stat_replication WHERE flush_lsn >= '${lsn}'`;
      const areCurrent = async (): Promise<true | undefined> =>
        (await this.sql(primary!, 'postgres', current)).length === members.length - 1 || undefined;
      await waitUntil(`current replicas of ${primary}`, deadlineMs, areCurrent);
    }
  }

  private get run(): RunRecord {
    return findLiveRun(this.bench.shop.state)!;
  }
}

function isSteady({ phase, primary, members }: Cluster): boolean {
  return (
    phase === 'steady' &&
    members.every(({ name, role }) => role === (name === primary ? 'primary' : 'replica')) &&
    primary !== null
  );
}
