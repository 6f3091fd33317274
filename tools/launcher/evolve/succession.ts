import { availableParallelism } from 'node:os';

import { errorCode } from '#client/error-code.js';
import { FrontDoorClient } from '#client/front-door-client.js';
import { serverName } from '#contract/database/cluster-names.js';
import type { GateChange } from '#contract/gate.js';
import type { PlannedService, PlannedStage } from '../plan/plan.js';
import { createClusterRoles, createDatabases } from '../postgres/roles.js';
import { growCluster } from '../postgres/start-database.js';
import type { ProcessPlan } from '../supervisor/process-supervisor.js';
import type { ShopParts } from '../servers/shop-parts.js';
import { applyClusterSettings, usesStore, writeClusterSettings } from './cluster-settings.js';
import { releaseSingleServers } from './end-step.js';
import { updateEvolveRecord } from './evolve-record.js';
import type { ShopDatabases } from './shop-databases.js';
import type { SettingsByCluster } from './stage-state.js';
import { untilAborted, type Report } from './waits.js';

const stopTimeoutMs = 10_500;
/**
 * Each process has a gate at which it can hold new requests. A closed gate reopens by itself after this time, in case
 * the launcher has crashed. This is also the timeout of a call to a gate outside of a pause.
 */
export const gateTimeoutMs = 6_000;

/** The order in which services start. A service depends only on earlier entries. User-added services start last. */
const startOrder = [
  'database-failover',
  'control-plane',
  'monolith',
  'inventory',
  'account',
  'order',
  'search',
  'coordinator',
];

/**
 * Replaces the processes of one stage with the processes of the next stage. Both groups run side by side during a step,
 * so they need distinct names: the new processes are called NAME.next until `takeOver`, and afterwards the old
 * processes are called NAME.old.
 */
export class Succession {
  readonly from: PlannedStage;
  private readonly before: readonly ProcessPlan[];
  private incoming: ProcessPlan[] = [];
  private hasTakenOver = false;

  constructor(
    private readonly shop: ShopParts,
    private readonly databases: ShopDatabases,
    readonly to: PlannedStage,
    private readonly clusterSettings: SettingsByCluster,
  ) {
    this.from = shop.current;
    this.before = shop.site.supervisor.planned();
  }

  /**
   * Creates the databases that the next stage adds to running clusters. A new cluster creates its databases when it
   * starts.
   */
  async createDatabases(): Promise<void> {
    const { shop, from, to } = this;
    for (const cluster of from.plan.clusters) {
      const next = to.plan.clusters.find(({ name }) => name === cluster.name);
      const services = next?.databases.filter((name) => !cluster.databases.includes(name)) ?? [];
      if (services.length === 0) continue;
      const { port } = shop.clusters.primaryOf(cluster);
      await createDatabases(shop.site.state, port, services);
      const members = next?.members.map(({ name }) => name) ?? [];
      if (members.length > 0) await createClusterRoles(shop.site.state, port, { services, members });
    }
  }

  async startNext(report: Report): Promise<void> {
    const { shop, from, to } = this;
    const { signal } = this.databases;
    const storeEnvironment = await shop.prepareStore(to.values);
    await this.startClusters(report);
    if (from.plan.redisPort === undefined) await untilAborted(shop.startRedis(to), signal);
    if (from.plan.store.length === 0) await untilAborted(shop.startStore(to), signal);
    if (usesStore(to.values)) updateEvolveRecord(shop.site.state, { isSuspendedInStore: true });
    this.incoming = shop.planServices(to, storeEnvironment);
    const added = to.plan.services.filter((one) => !from.plan.services.includes(one));
    const rank = ({ service }: PlannedService): number => [...startOrder, service].indexOf(service);
    const waiting = added.toSorted((one, other) => rank(one) - rank(other));
    // While the old processes still serve customers, leave one core free for them.
    const isOpen = from.plan.services.every(({ name }) => shop.site.supervisor.has(name));
    const maxConcurrent = Math.max(1, availableParallelism() - (isOpen ? 1 : 0));
    while (waiting.length > 0) {
      report(`${added.length - waiting.length} of ${added.length} processes`);
      const batch = waiting.splice(0, maxConcurrent);
      const names = batch.map(({ name }) => name);
      const plans = this.incoming.filter(({ name }) => names.includes(name));
      await untilAborted(
        shop.site.supervisor.start(plans.map((plan) => ({ ...plan, name: `${plan.name}.next` }))),
        signal,
      );
      // The new failover service loads the cluster settings from its store, where they may be left from an earlier run.
      // Overwrite them with the settings of this step.
      if (batch.some(({ service }) => service === 'database-failover'))
        await untilAborted(applyClusterSettings(shop, to, this.clusterSettings), signal);
    }
    report(`${added.length} ${added.length === 1 ? 'process' : 'processes'}`);
  }

  /**
   * Starts the new clusters and replicas. It handles one cluster at a time, to leave CPU time for serving customers.
   */
  private async startClusters(report: Report): Promise<void> {
    const { shop, from, to } = this;
    const context = shop.databaseContext(to);
    for (const cluster of to.plan.clusters) {
      const running = from.plan.clusters.find(({ name }) => name === cluster.name);
      if (running?.members.length === cluster.members.length) continue;
      report(
        running === undefined ? `starting the cluster ${serverName(cluster.name)}` : 'cloning the replicas',
      );
      const [started] =
        running === undefined
          ? await shop.clusters.start(context, [cluster])
          : [await growCluster(context, cluster)];
      if (started !== undefined) shop.clusters.replicated.set(cluster.name, started.servers);
      writeClusterSettings(shop, cluster.name, this.clusterSettings);
      this.databases.signal.throwIfAborted();
      if (started !== undefined) await untilAborted(started.startReplicas(), this.databases.signal);
    }
  }

  /**
   * Warms up the new processes. The held requests all arrive at once after the switch, and would otherwise be slowed
   * down by code that is not compiled yet and by empty connection pools.
   */
  async warmUpNext(): Promise<void> {
    const { adminToken: token } = this.shop;
    for (const { service, httpPort } of this.to.plan.services) {
      // Read with strong consistency, which bypasses the Redis cache. Both stages share that cache, so the new
      // processes must not fill it before they have the data.
      const client = new FrontDoorClient(`http://127.0.0.1:${httpPort}`, { 'x-consistency': 'strong' });
      await client.call({ method: 'POST', path: '/warm-up', token });
      if (['monolith', 'inventory', 'search'].includes(service))
        await client.call({ method: 'GET', path: '/api/products?pageSize=1' });
    }
  }

  /** Stops the old services, except for the failover service, which must keep renewing the primary's lease. */
  stopFormer(): Promise<void> {
    const names = this.gated.map(({ name }) => name);
    return this.shop.site.supervisor.remove(names, stopTimeoutMs);
  }

  /**
   * Changes the gates of all old processes, so that they serve, hold or forward new requests.
   * @returns true if every old process has confirmed the change, or is down
   */
  async changeGates(body: GateChange, timeoutMs: number): Promise<boolean> {
    const call = { method: 'POST', path: '/gate', token: this.shop.adminToken, body, timeoutMs };
    const results = this.gated.map(async ({ httpPort }) => {
      try {
        const response = await new FrontDoorClient(`http://127.0.0.1:${httpPort}`).send(call);
        return (response.body as { isInForce?: boolean }).isInForce === true;
      } catch (error) {
        return error instanceof Error && errorCode(error.cause) === 'ECONNREFUSED';
      }
    });
    return !(await Promise.all(results)).includes(false);
  }

  /** Makes the next stage the current stage: NAME becomes NAME.old, and NAME.next becomes NAME. Idempotent. */
  takeOver(): void {
    if (this.hasTakenOver) return;
    this.hasTakenOver = true;
    const { supervisor } = this.shop.site;
    for (const plan of this.before) {
      if (this.leaving.includes(plan.name))
        supervisor.rename(plan.name, { ...plan, name: `${plan.name}.old` });
    }
    for (const plan of this.incoming)
      supervisor.rename(supervisor.has(plan.name) ? plan.name : `${plan.name}.next`, plan);
    this.shop.current = this.to;
  }

  removeFormer(): Promise<void> {
    const names = this.leaving.map((name) => `${name}.old`);
    return this.shop.site.supervisor.remove(names, stopTimeoutMs);
  }

  /** Stops the clusters that the next stage does not use. Their data is kept, and `up` can open it read-only. */
  async stopFormerClusters(): Promise<void> {
    for (const { name } of this.from.plan.clusters)
      if (!this.to.plan.clusters.some((cluster) => cluster.name === name))
        await this.shop.clusters.stop(name);
  }

  /** Stops every process that `startNext` has started. Idempotent. */
  async removeNext(): Promise<void> {
    const { shop, before, from, to } = this;
    const { supervisor } = shop.site;
    const namesOfNew = (kind?: string): string[] =>
      supervisor
        .planned()
        .filter(
          (plan) =>
            !before.some(({ name }) => name === plan.name) && (kind === undefined || plan.kind === kind),
        )
        .map(({ name }) => name);
    await supervisor.remove(namesOfNew('service'), stopTimeoutMs);
    // Turn off synchronous replication before the new replicas stop. Otherwise commits would wait for them forever.
    await releaseSingleServers(shop, this.databases);
    for (const { name } of to.plan.clusters) {
      const former = from.plan.clusters.find((cluster) => cluster.name === name);
      const servers = shop.clusters.replicated.get(name);
      const alone = before.find((plan) => plan.name === serverName(name));
      if (former === undefined) await shop.clusters.stop(name);
      if (alone === undefined) continue;
      servers?.close();
      shop.clusters.replicated.delete(name);
      const primary = supervisor.planned().find(({ port }) => port === former?.port);
      if (primary !== undefined) supervisor.rename(primary.name, alone);
    }
    await supervisor.remove(namesOfNew(), stopTimeoutMs);
  }

  /** Restarts the processes that `stopFormer` has stopped. */
  async restartFormer(): Promise<void> {
    const { supervisor } = this.shop.site;
    await supervisor.start(this.before.filter(({ name }) => !supervisor.has(name)));
  }

  private get gated(): PlannedService[] {
    return this.from.plan.services.filter(({ service }) => service !== 'database-failover');
  }

  private get leaving(): string[] {
    return this.from.plan.services
      .filter((one) => !this.to.plan.services.includes(one))
      .map(({ name }) => name);
  }
}
